import { randomUUID } from "node:crypto";
import type { Figures } from "../report/figures.js";
import type { Network } from "../servers/network.js";
import type { BenchServer } from "../servers/start-server.js";
import type { WorkerSubject } from "../worker/job.js";
import type { Timing } from "../worker/measuring-window.js";
import type { Load, Workload } from "../workloads/workload.js";
import { mergeSamples, pingFigures, usagePerSection } from "./merge-samples.js";
import { Worker } from "./worker.js";

/** The processes that measure one subject. They stay alive between its turns, so that their code stays optimized. */
export class SubjectWorkers {
  readonly #subject: WorkerSubject;
  readonly #server: BenchServer;
  readonly #workers: Worker[] = [];

  constructor(subject: WorkerSubject, server: BenchServer) {
    this.#subject = subject;
    this.#server = server;
  }

  /** Resolves with the figures of one measurement. With a `network`, the clients connect through it. */
  async measure(
    { work, fresh = false, roundTripMs = 0 }: Workload,
    timing: Timing,
    network?: Network,
  ): Promise<Figures> {
    if (fresh) this.stop();
    const key = `bench-${randomUUID()}`;
    if (work.task === "load") return this.#measureLoad(work, key, timing, network);
    const { url } = network ?? this.#server;
    if (work.task === "round-trips") return this.#worker(0).call("countRoundTrips", url, key, roundTripMs);
    return this.#worker(0).call("measure", { url, key, work });
  }

  stop(): void {
    for (const worker of this.#workers.splice(0)) worker.stop();
  }

  async #measureLoad(work: Load, key: string, timing: Timing, network: Network | undefined): Promise<Figures> {
    const workers = Array.from({ length: work.processes ?? 1 }, (_, index) => this.#worker(index));
    await this.#server.injectFault?.(work.fault);
    const { url } = network ?? this.#server;
    await Promise.all(workers.map((worker) => worker.call("connect", { url, key, work })));

    const before = await this.#readCounters(network);
    const flushesBefore = (await this.#server.flushes?.()) ?? {};
    const running = Promise.all(workers.map((worker) => worker.call("run", timing)));
    const [samples, pings] = await Promise.all([running, network?.pingDuring(running)]);
    const after = await this.#readCounters(network);

    await Promise.all(workers.map((worker) => worker.call("disconnect")));
    // A PostgreSQL session reports its last flushes when it ends.
    const flushesAfter = (await this.#server.flushes?.()) ?? {};
    return {
      ...mergeSamples(samples, timing.windowMs, work.keys === "one"),
      ...usagePerSection(before, after, samples),
      ...usagePerSection(flushesBefore, flushesAfter, samples),
      ...(pings && pingFigures(pings)),
    };
  }

  async #readCounters(network: Network | undefined): Promise<Figures> {
    const usage = (await this.#server.usage?.()) ?? {};
    if (network === undefined) return usage;
    const { roundTrips, requests } = await network.traffic();
    // A busy ZooKeeper client pipelines its requests too, so that server reports its own count in `usage`.
    return { roundTrips, requests, ...usage };
  }

  #worker(index: number): Worker {
    return (this.#workers[index] ??= new Worker(this.#subject));
  }
}
