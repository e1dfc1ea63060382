import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Job, JobResult, WorkerSubject } from "../worker/job.js";

const program = fileURLToPath(new URL("./worker-program.js", import.meta.url));
/** ms after which a job has failed. */
const jobTimeout = 90_000;

/** A process that measures one subject. */
export class Worker {
  readonly #child: ChildProcess;

  constructor(subject: WorkerSubject) {
    // One process plays many clients.
    this.#child = fork(program, [JSON.stringify(subject)], {
      execArgv: ["--expose-gc", "--disable-warning=DLOCK_MANY_LOCKS"],
      serialization: "advanced",
    });
  }

  /** Resolves with the answer. Rejects with the error of the subject, or when the process ends or is silent for too long. */
  async perform(job: Job): Promise<Exclude<JobResult, { readonly error: string }>> {
    const answered = new AbortController();
    const signal = AbortSignal.any([answered.signal, AbortSignal.timeout(jobTimeout)]);
    this.#child.send(job);
    const [result] = (await Promise.race([
      once(this.#child, "message", { signal }),
      once(this.#child, "exit", { signal }).then(() => [{ error: "the process has ended" }]),
    ]).finally(() => answered.abort())) as [JobResult];
    if ("error" in result) throw new Error(result.error);
    return result;
  }

  stop(): void {
    this.#child.kill("SIGKILL");
  }
}
