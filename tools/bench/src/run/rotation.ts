import type { Figures } from "../report/figures.js";
import type { Measurement } from "../report/measurement.js";
import type { BenchServer } from "../servers/start-server.js";
import type { Comparison } from "../subjects/comparison.js";
import type { Subject } from "../subjects/subject.js";
import type { Workload } from "../workloads/workload.js";
import { isWanted, type Settings } from "./settings.js";
import { SubjectWorkers } from "./subject-workers.js";

/** ms before each measurement in which its callers already work. */
const rampUp = 200;
/** The warm-up has turns too: a process that stood still while all others warmed up would begin cold again. */
const warmUpTurns = 3;

interface Contender {
  readonly name: string;
  readonly subject: Subject;
  readonly workers: SubjectWorkers;
}

/** Measures the subjects of a comparison in turns, so that whatever disturbs the machine disturbs all of them. */
export class Rotation {
  readonly #settings: Settings;
  readonly #contenders: readonly Contender[];
  readonly #warm = new Set<string>();

  constructor({ name: comparison, subjects }: Comparison, server: BenchServer, settings: Settings) {
    this.#settings = settings;
    const contender = (subject: Subject, name: string, core?: string): Contender => ({
      name,
      subject,
      workers: new SubjectWorkers({ comparison, subject: subject.name, core }, server),
    });
    this.#contenders = subjects
      .flatMap((subject) => [
        contender(subject, subject.name),
        ...(subject.kind === "dlock" ? settings.against : []).map(({ name, core }) => contender(subject, name, core)),
      ])
      .filter(({ name }) => isWanted(name, settings.subject));
  }

  /** Resolves with a measurement for each subject that can do the work. One that fails is left out, with its error. */
  async run(workload: Workload): Promise<readonly Measurement[]> {
    const able = this.#contenders.filter(({ subject }) => isAble(subject, workload));
    const rounds = new Map<Contender, Figures[]>(able.map((contender) => [contender, []]));
    const attempt = async (contender: Contender, measure: () => Promise<Figures | undefined>) => {
      try {
        const figures = await measure();
        if (figures !== undefined) rounds.get(contender)?.push(figures);
      } catch (error) {
        console.error(`${contender.name} failed: ${String(error)}`);
        process.exitCode = 1;
        rounds.delete(contender);
        contender.workers.stop();
      }
    };
    const cold = able.filter((contender) => this.#isCold(contender, workload));
    for (let turn = 0; turn < warmUpTurns; turn++) {
      for (const contender of cold) await attempt(contender, () => this.#warmUp(contender, workload));
    }
    const count = workload.once ? 1 : this.#settings.rounds;
    for (let round = 0; round < count; round++) {
      for (const contender of rounds.keys()) {
        await attempt(contender, () => contender.workers.measure(workload, this.#times(workload)));
      }
    }
    for (const { workers } of able) if (workload.fresh) workers.stop();
    return [...rounds].map(([{ name, subject }, figures]) => ({
      workload: workload.name,
      subject: name,
      kind: subject.kind,
      rounds: figures,
    }));
  }

  stop(): void {
    for (const { workers } of this.#contenders) workers.stop();
  }

  /** True once for code that takes free locks, and once for code that waits. */
  #isCold({ name }: Contender, { work, fresh }: Workload): boolean {
    if (work.task !== "load" || fresh) return false;
    const path = `${name} ${work.keys} ${work.processes ?? 1}`;
    if (this.#warm.has(path)) return false;
    this.#warm.add(path);
    return true;
  }

  async #warmUp({ workers }: Contender, workload: Workload): Promise<undefined> {
    await workers.measure(workload, { warmUp: 0, length: this.#settings.warmUp / warmUpTurns });
  }

  #times({ fresh = false, work }: Workload) {
    const { length } = this.#settings;
    if (fresh) return { warmUp: 0, length: 1_000 };
    // Those who poll do it a few times a second: a short window would not see how long some of them wait.
    return { warmUp: rampUp, length: work.task === "load" && work.keys === "one" ? 2 * length : length };
  }
}

function isAble(subject: Subject, { only, work }: Workload): boolean {
  const { kind, waits = true, faults = true } = subject;
  if (work.task === "load" && work.fault !== undefined && !faults) return false;
  if ("start" in subject && work.task !== "load") return false;
  if (only !== undefined && only !== kind) return false;
  // Those who wait by hand do not look after a holder that never came.
  if (kind === "scripts" && work.task === "waiters") return false;
  return waits || work.task === "first-lock" || (work.task === "load" && work.keys === "own");
}
