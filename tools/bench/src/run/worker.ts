import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { WorkerMethods, WorkerReply, WorkerRequest, WorkerSubject } from "../worker/job.js";

const program = fileURLToPath(new URL("./worker-program.js", import.meta.url));
const callTimeoutMs = 90_000;

/** A process that measures one subject. */
export class Worker {
  readonly #child: ChildProcess;

  constructor(subject: WorkerSubject) {
    this.#child = fork(program, [JSON.stringify(subject)], {
      // One process simulates many clients, which dlock would warn about.
      execArgv: ["--expose-gc", "--disable-warning=DLOCK_MANY_LOCKS"],
      serialization: "advanced",
    });
  }

  /** Calls a method in the process. Rejects if the method fails, the process exits or the call times out. */
  async call<Method extends keyof WorkerMethods>(
    method: Method,
    ...args: Parameters<WorkerMethods[Method]>
  ): Promise<Awaited<ReturnType<WorkerMethods[Method]>>> {
    const replied = new AbortController();
    const signal = AbortSignal.any([replied.signal, AbortSignal.timeout(callTimeoutMs)]);
    this.#child.send({ method, args } satisfies WorkerRequest);
    const [reply] = (await Promise.race([
      once(this.#child, "message", { signal }),
      once(this.#child, "exit", { signal }).then(() => [{ error: "The process has exited." }]),
    ]).finally(() => replied.abort())) as [WorkerReply];
    if ("error" in reply) throw new Error(reply.error);
    return reply.value as Awaited<ReturnType<WorkerMethods[Method]>>;
  }

  stop(): void {
    this.#child.kill("SIGKILL");
  }
}
