import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";

/**
 * Traps the signals named in its arguments, and prints each name when that signal arrives. Prints `-` for each line of
 * input. A signal interrupts `read`, which must not be mistaken for the end of input.
 */
const script = `for name; do trap "echo SIG$name; interrupted=1" "$name"; done
while :; do if read -r line; then echo -; elif [ -z "$interrupted" ]; then exit; fi; interrupted=; done`;

/**
 * Detects whether a signal was sent to dlock's whole process group or to dlock alone, which Node cannot distinguish.
 * The witness is a shell in the same group. When dlock receives a signal, it pings the shell: if the group was
 * signalled, the shell prints the signal before it replies to the ping.
 */
export class GroupWitness {
  readonly #process: ChildProcessByStdio<Writable, Readable, null>;
  readonly #received = new Set<string>();
  readonly #requests: (() => void)[] = [];
  #hasEnded = false;

  constructor(signals: readonly NodeJS.Signals[]) {
    const names = signals.map((signal) => signal.slice("SIG".length));
    this.#process = spawn("/bin/sh", ["-c", script, "dlock", ...names], { stdio: ["pipe", "pipe", "ignore"], env: {} });
    // Spawning fails in a container image without a shell. The `close` handler below covers that case.
    this.#process.on("error", () => {});
    this.#process.stdin.on("error", () => {});
    this.#process.on("close", (_, signal) => {
      // The shell died from a signal that arrived before it had installed its traps.
      if (signal !== null) this.#received.add(signal);
      this.#hasEnded = true;
      for (const reply of this.#requests.splice(0)) reply();
    });
    createInterface({ input: this.#process.stdout }).on("line", (line) => {
      if (line === "-") this.#requests.shift()?.();
      else this.#received.add(line);
    });
  }

  /**
   * Resolves with true if the witness received the signal too, or with `undefined` if the witness has exited. Call it
   * exactly once for each signal that dlock receives.
   */
  async hasReceived(signal: NodeJS.Signals): Promise<boolean | undefined> {
    if (!this.#hasEnded) {
      await new Promise<void>((resolve) => {
        this.#requests.push(resolve);
        this.#process.stdin.write("\n");
      });
    }
    if (this.#received.has(signal)) {
      this.#received.delete(signal);
      return true;
    }
    return this.#hasEnded ? undefined : false;
  }

  end(): void {
    this.#process.kill("SIGKILL");
  }
}
