import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Entry } from "./case.js";

export interface Reply {
  /** As a user's program would print it. */
  readonly printed: string;
  /** The error with all that it carries. */
  readonly everything: string;
  /** The elapsed time, excluding stalls of the machine. */
  readonly ms: number;
}

/** A child process that tries to acquire locks. */
export class Client {
  readonly #child: ChildProcess;
  readonly #stderr: string[] = [];

  /** `trusted`: the path of a PEM file with an authority that Node trusts besides its own. */
  constructor(trusted?: string) {
    const env = { ...process.env, ...(trusted && { NODE_EXTRA_CA_CERTS: trusted }) };
    const program = fileURLToPath(new URL("../../dist/tls-and-permissions/client-program.js", import.meta.url));
    this.#child = fork(program, { env, execArgv: [], stdio: ["ignore", "ignore", "pipe", "ipc"] });
    this.#child.stderr?.on("data", (data: Buffer) => this.#stderr.push(String(data)));
  }

  /** Rejects if the process exits instead of replying. */
  async tryLock(entry: Entry): Promise<Reply> {
    const stop = new AbortController();
    const ended = (): never => {
      throw new Error(`the process ended with an uncaught error: ${this.#stderr.join("")}`);
    };
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) ended();
    try {
      const reply = once(this.#child, "message", stop);
      const end = once(this.#child, "exit", stop).then(ended);
      // Ignore a send error, because the exit of the process explains more.
      this.#child.send(entry, () => {});
      return ((await Promise.race([reply, end])) as [Reply])[0];
    } finally {
      stop.abort();
    }
  }

  /** Waits for late errors, and rejects if one has ended the process. */
  async settle(): Promise<void> {
    await new Promise((resolve) => setTimeout(resolve, 300));
    if (this.#child.exitCode !== null) throw new Error(`the process ended by itself: ${this.#stderr.join("")}`);
  }

  kill(): void {
    this.#child.kill();
  }
}
