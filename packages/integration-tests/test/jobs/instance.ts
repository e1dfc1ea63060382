import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import type { OnceOptions } from "@dlock/core/recipes";

type Task = "succeeds" | "fails" | "waits";

/** A process that runs jobs on the test's request. An outcome is "ran", "skipped", or an error as `code: message`. */
export class Instance {
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (outcome: unknown) => void>();
  #calls = 0;
  #onBegan = (): void => {};

  constructor(url: string) {
    const env = { ...process.env, DLOCK_URL: url, DLOCK_FAIL_ON_WARNING: "true" };
    this.#child = fork(new URL("child/instance.mjs", import.meta.url), { env, execArgv: ["--expose-gc"] });
    this.#child.on("message", ({ id, outcome, began }: { id: number; outcome: unknown; began?: true }) => {
      if (began) this.#onBegan();
      else this.#pending.get(id)?.(outcome);
    });
    this.#child.on("exit", () => {
      for (const resolve of this.#pending.values()) resolve("exited");
    });
  }

  connect(): Promise<string> {
    return this.#call("connect", { key: `connect:${this.#child.pid}` });
  }

  once(key: string, options: OnceOptions, task: Task = "succeeds"): Promise<string> {
    return this.#call("once", { key, options, task });
  }

  runNow(key: string, task: Task = "succeeds"): Promise<string> {
    return this.#call("runNow", { key, task });
  }

  /** Resolves when the next task that "waits" has begun. */
  began(): Promise<void> {
    return new Promise((resolve) => (this.#onBegan = resolve));
  }

  finish(): Promise<void> {
    return this.#call("finish");
  }

  /** Resolves with the warnings since the last call. */
  warnings(): Promise<string[]> {
    return this.#call("warnings");
  }

  /** Resolves with the growth of the heap for each finished call. */
  bytesPerCall(key: string, options: OnceOptions): Promise<number> {
    return this.#call("bytesPerCall", { key, options });
  }

  async kill(): Promise<void> {
    if (this.#child.kill("SIGKILL")) await once(this.#child, "exit");
  }

  #call<Outcome>(call: string, args: object = {}): Promise<Outcome> {
    const id = this.#calls++;
    this.#child.send({ id, call, ...args });
    return new Promise((resolve) => this.#pending.set(id, resolve as (outcome: unknown) => void));
  }
}
