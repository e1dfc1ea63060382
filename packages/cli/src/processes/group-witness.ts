import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";

/** Prints the name of each signal in its arguments when that arrives, and `-` for each line of input. A signal interrupts `read`. */
const script = `for name; do trap "echo SIG$name; interrupted=1" "$name"; done
while :; do if read -r line; then echo -; elif [ -z "$interrupted" ]; then exit; fi; interrupted=; done`;

/**
 * Tells a signal for the whole process group of dlock from one for dlock alone, which Node cannot do. It is a shell in
 * that group: if the group was signalled, it reports the signal before it replies to a request that dlock sends later.
 */
export class GroupWitness {
  readonly #process: ChildProcessByStdio<Writable, Readable, null>;
  readonly #received = new Set<string>();
  readonly #requests: (() => void)[] = [];
  #hasEnded = false;

  constructor(signals: readonly NodeJS.Signals[]) {
    const names = signals.map((signal) => signal.slice("SIG".length));
    this.#process = spawn("/bin/sh", ["-c", script, "dlock", ...names], { stdio: ["pipe", "pipe", "ignore"], env: {} });
    // An image without a shell has no witness. The end of the output reports that.
    this.#process.on("error", () => {});
    this.#process.stdin.on("error", () => {});
    this.#process.on("close", (_, signal) => {
      // The signal came before the shell had set its traps.
      if (signal !== null) this.#received.add(signal);
      this.#hasEnded = true;
      for (const reply of this.#requests.splice(0)) reply();
    });
    createInterface({ input: this.#process.stdout }).on("line", (line) => {
      if (line === "-") this.#requests.shift()?.();
      else this.#received.add(line);
    });
  }

  /** Call it once for each signal that dlock receives. Resolves with `undefined` if the witness is gone. */
  async hasReceived(signal: NodeJS.Signals): Promise<boolean | undefined> {
    if (!this.#hasEnded) {
      await new Promise<void>((resolve) => {
        this.#requests.push(resolve);
        this.#process.stdin.write("\n");
      });
    }
    if (this.#received.delete(signal)) return true;
    return this.#hasEnded ? undefined : false;
  }

  end(): void {
    this.#process.kill("SIGKILL");
  }
}
