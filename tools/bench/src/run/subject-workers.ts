import { randomUUID } from "node:crypto";
import type { BenchServer } from "../servers/start-server.js";
import { usagePerPair } from "../servers/redis-usage.js";
import type { Figures } from "../report/figures.js";
import type { WorkerSubject } from "../worker/job.js";
import type { Times } from "../worker/run-load.js";
import type { Workload } from "../workloads/workload.js";
import { mergeSamples } from "./merge-samples.js";
import { Worker } from "./worker.js";

/** The processes that measure one subject. They live on between its turns, and stay warm. */
export class SubjectWorkers {
  readonly #subject: WorkerSubject;
  readonly #server: BenchServer;
  readonly #workers: Worker[] = [];

  constructor(subject: WorkerSubject, server: BenchServer) {
    this.#subject = subject;
    this.#server = server;
  }

  /** Resolves with the figures of one measurement. */
  async measure({ work, fresh = false }: Workload, times: Times): Promise<Figures> {
    if (fresh) this.stop();
    const { processes = 1, delay = 0, fault } = work.task === "load" ? work : {};
    while (this.#workers.length < processes) this.#workers.push(new Worker(this.#subject));
    await this.#server.disturb?.(fault);
    const url = delay > 0 ? await this.#server.delayed?.(delay) : this.#server.url;
    if (url === undefined) throw new Error(`${this.#subject.comparison}: nothing can be disturbed there`);

    const before = await this.#server.usage?.();
    const job = { ...times, url, key: `bench-${randomUUID()}`, work };
    const results = await Promise.all(this.#workers.slice(0, processes).map((worker) => worker.perform(job)));
    const after = await this.#server.usage?.();

    const samples = results.flatMap((result) => ("sample" in result ? [result.sample] : []));
    if (samples.length === 0) {
      return Object.assign({}, ...results.map((result) => "figures" in result && result.figures));
    }
    const figures = mergeSamples(samples, work.task === "load" && work.keys === "one");
    if (before === undefined || after === undefined) return figures;
    const pairs = samples.reduce((sum, { total }) => sum + total, 0);
    const { cpu: serverCpu, ...usage } = usagePerPair(before, after, pairs);
    return { ...figures, ...usage, serverCpu };
  }

  stop(): void {
    for (const worker of this.#workers.splice(0)) worker.stop();
  }
}
