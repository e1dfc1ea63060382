import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Entry } from "./case.js";

export interface Answer {
  /** As a user's program would print it. */
  readonly printed: string;
  /** The error with all that it carries. */
  readonly everything: string;
  /** Less those that the machine lost. */
  readonly ms: number;
}

/** A process that asks for locks. */
export class Client {
  readonly #child: ChildProcess;
  readonly #said: string[] = [];

  /** `trusted`: the path of a PEM file with an authority that Node trusts besides its own. */
  constructor(trusted?: string) {
    const env = { ...process.env, ...(trusted && { NODE_EXTRA_CA_CERTS: trusted }) };
    const program = fileURLToPath(new URL("../dist/client-program.js", import.meta.url));
    this.#child = fork(program, { env, execArgv: [], stdio: ["ignore", "ignore", "pipe", "ipc"] });
    this.#child.stderr?.on("data", (data: Buffer) => void this.#said.push(String(data)));
  }

  /** Rejects when the process ends instead of answering. */
  async ask(entry: Entry): Promise<Answer> {
    const stop = new AbortController();
    const ended = (): never => {
      throw new Error(`the process ended by an error that nobody caught: ${this.#said.join("")}`);
    };
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) ended();
    try {
      const answer = once(this.#child, "message", stop);
      const end = once(this.#child, "exit", stop).then(ended);
      // Of one that is about to end, its end tells more than that it cannot be reached.
      this.#child.send(entry, () => {});
      return ((await Promise.race([answer, end])) as [Answer])[0];
    } finally {
      stop.abort();
    }
  }

  /** Waits for errors that come late; rejects when the process ended by one. */
  async settle(): Promise<void> {
    await new Promise((resolve) => setTimeout(resolve, 300));
    if (this.#child.exitCode !== null) throw new Error(`the process ended by itself: ${this.#said.join("")}`);
  }

  kill(): void {
    this.#child.kill();
  }
}
