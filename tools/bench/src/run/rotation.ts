import type { Figures } from "../report/figures.js";
import type { Measurement } from "../report/measurement.js";
import { type Network, startNetwork } from "../servers/network.js";
import type { BenchServer } from "../servers/start-server.js";
import type { Comparison } from "../subjects/comparison.js";
import type { Subject } from "../subjects/subject.js";
import type { Timing } from "../worker/measuring-window.js";
import type { Workload } from "../workloads/workload.js";
import { isSelected, type Settings } from "./settings.js";
import { SubjectWorkers } from "./subject-workers.js";

const rampUpMs = 200;
/** Subjects also take turns to warm up, because a process that idles while all others warm up starts cold again. */
const warmUpTurns = 3;

interface Contender {
  readonly name: string;
  readonly subject: Subject;
  readonly workers: SubjectWorkers;
}

/** Measures the subjects of a comparison in turns, so that noise on the machine affects all of them alike. */
export class Rotation {
  readonly #settings: Settings;
  readonly #server: BenchServer;
  readonly #contenders: readonly Contender[];
  readonly #warmPaths = new Set<string>();
  readonly #networks = new Map<number, Network>();

  constructor({ name: comparison, subjects }: Comparison, server: BenchServer, settings: Settings) {
    this.#settings = settings;
    this.#server = server;
    const contender = (subject: Subject, name: string, core?: string): Contender => ({
      name,
      subject,
      workers: new SubjectWorkers({ comparison, subject: subject.name, core }, server),
    });
    this.#contenders = subjects
      .flatMap((subject) => [
        contender(subject, subject.name),
        ...otherBuildsOf(subject, settings).map(({ name, core }) => contender(subject, name, core)),
      ])
      .filter(({ name }) => isSelected(name, settings.subject));
  }

  /** Resolves with a measurement for each subject that supports the workload. Reports and omits subjects that fail. */
  async run(workload: Workload): Promise<readonly Measurement[]> {
    const contenders = this.#contenders.filter(({ subject }) => supports(subject, workload));
    const rounds = new Map<Contender, Figures[]>(contenders.map((contender) => [contender, []]));
    const measure = async (contender: Contender, work: Workload, timing: Timing, network?: Network) => {
      try {
        return await contender.workers.measure(adaptTo(contender.subject, work), timing, network);
      } catch (error) {
        console.error(`${contender.name} failed: ${String(error)}`);
        process.exitCode = 1;
        rounds.delete(contender);
        contender.workers.stop();
        return {};
      }
    };

    const warmUp = this.#nextWarmUp(workload);
    const warmUpTiming = { rampUpMs: 0, windowMs: this.#settings.warmUpMs / warmUpTurns };
    for (let turn = 0; warmUp !== undefined && turn < warmUpTurns; turn++) {
      for (const contender of rounds.keys()) await measure(contender, warmUp, warmUpTiming);
    }

    const network = await this.#networkFor(workload);
    const roundCount = this.#roundCount(workload);
    for (let round = 0; round < roundCount; round++) {
      for (const [contender, figures] of rounds) {
        figures.push(await measure(contender, workload, this.#timing(workload), network));
      }
    }
    if (workload.fresh) this.#stopWorkers();
    return [...rounds].map(([{ name, subject }, figures]) => ({
      workload: workload.name,
      subject: name,
      kind: subject.kind,
      rounds: figures,
    }));
  }

  stop(): void {
    this.#stopWorkers();
    for (const network of this.#networks.values()) network.stop();
  }

  async #networkFor({ roundTripMs }: Workload): Promise<Network | undefined> {
    if (roundTripMs === undefined) return undefined;
    const network = this.#networks.get(roundTripMs) ?? (await startNetwork(this.#server.url, roundTripMs));
    this.#networks.set(roundTripMs, network);
    return network;
  }

  #stopWorkers(): void {
    for (const { workers } of this.#contenders) workers.stop();
  }

  /**
   * Returns the work that warms up the code path of a workload, or `undefined` if that path is already warm. The
   * warm-up has no holds and no network, so that the JIT compiler sees as many calls as possible.
   */
  #nextWarmUp(workload: Workload): Workload | undefined {
    const { work, fresh } = workload;
    if (work.task !== "load" || fresh) return undefined;
    const path = `${isContended(work)} ${work.processes ?? 1}`;
    if (this.#warmPaths.has(path)) return undefined;
    this.#warmPaths.add(path);
    return { ...workload, work: { ...work, holdMs: 0, burst: false } };
  }

  /** Contended rounds are longer, so there are fewer of them. */
  #roundCount({ once = false, work }: Workload): number {
    if (once) return 1;
    const { rounds } = this.#settings;
    return isContended(work) ? Math.ceil(rounds / 2) : rounds;
  }

  #timing({ fresh = false, brief = false, work }: Workload): Timing {
    if (fresh) return { rampUpMs: 0, windowMs: 1_000 };
    const { windowMs } = this.#settings;
    // Some libraries poll only a few times per second, so a short window would cut off their longest waits.
    if (isContended(work)) return { rampUpMs, windowMs: (brief ? 2 : 4) * windowMs };
    return { rampUpMs: rampUpMs + (this.#server.cleanUpDelayMs ?? 0), windowMs };
  }
}

/** Returns the same subject in each build that `--against` names. */
export function otherBuildsOf({ kind, name }: Subject, { against }: Settings): { name: string; core: string }[] {
  return kind === "dlock" ? against.map(({ commit, core }) => ({ name: `${name} at ${commit}`, core })) : [];
}

function isContended(work: Workload["work"]): boolean {
  return work.task === "load" && (work.keys === "one" || work.keys === "ten");
}

export function supports(subject: Subject, { only, work }: Workload): boolean {
  const { kind, canWait = true, toleratesFaults = true } = subject;
  if (work.task === "load" && work.fault !== undefined && !toleratesFaults) return false;
  if ("start" in subject && work.task !== "load") return false;
  if (only !== undefined && !only.some((allowed) => allowed === kind)) return false;
  // The bare scripts do not recover if the next waiter never takes its turn.
  if (kind === "scripts" && work.task === "waiters") return false;
  return canWait || work.task === "first-lock" || (work.task === "load" && !isContended(work));
}

/**
 * Runs all clients of a JVM subject in one process, each with its own connections. Many JVMs on a few cores would spend
 * the measurement compiling.
 */
function adaptTo(subject: Subject, workload: Workload): Workload {
  const { work } = workload;
  if (!("start" in subject) || work.task !== "load") return workload;
  return { ...workload, work: { ...work, processes: 1, clients: (work.processes ?? 1) * (work.clients ?? 1) } };
}
