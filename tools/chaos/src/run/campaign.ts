import { mkdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Random } from "@dlock/testbed/random";
import { checkers } from "../checkers/all-checkers.js";
import type { Environment } from "../environments/environment.js";
import type { Fault } from "../faults/fault.js";
import { now } from "../history/event.js";
import { History, readHistory } from "../history/history.js";
import { observedRun } from "../history/observed-run.js";
import type { Outcome } from "../history/observed-run.js";
import { StallWatch } from "../history/stalls.js";
import type { DefectName } from "../workers/defect.js";
import { Registers } from "../workers/register.js";
import { keysFor } from "../workers/worker-config.js";
import { WorkerPool, WorkerProcess } from "../workers/worker-pool.js";
import { type CellMinimum, longHoldsFor } from "./cell-minimum.js";
import { monitorHolders } from "./holder-monitor.js";
import { injectFaults } from "./nemesis.js";
import { guaranteesOf, leftovers, probe } from "./probe.js";

export interface CampaignOptions {
  readonly environment: Environment;
  readonly faults: readonly Fault[];
  /** The duration in seconds. With a `minimum`, the campaign ends earlier if it reaches that minimum. */
  readonly seconds: number;
  readonly minimum?: CellMinimum | undefined;
  readonly seed: number;
  /** The folder for the histories. Each process writes its own file. */
  readonly folder: string;
  readonly defect?: DefectName | undefined;
}

const loops = 4;
type Trait =
  | "forgets"
  | "losesTokens"
  | "movesClock"
  | "endsConnections"
  | "endsConnectionsLast"
  | "keepsSessions"
  | "sparesHolds";

/** Runs the workers and the nemesis on one setup with one seed. Resolves with the history and its violations. */
export async function campaign(options: CampaignOptions): Promise<Outcome> {
  const { faults, folder, seed, defect, minimum } = options;
  const environment = withBoundsOf(faults, options.environment);
  const random = new Random(seed);
  mkdirSync(folder, { recursive: true });
  const guarantees = await guaranteesOf(environment);
  const history = new History(folder, "nemesis");
  const record = history.record.bind(history);
  const registers = new Registers(record);
  const { localHandoffs } = environment;
  // Hand-offs need contention within a process, so those setups use only two keys.
  const keys = localHandoffs === undefined ? keysFor(guarantees.modes) : keysFor([], 2);
  let hired = 0;
  const workers = await WorkerPool.of(environment.entries.length, (index) => {
    const entry = environment.entries[index];
    if (!entry) throw new Error(`The setup has no backend entry for worker ${index}.`);
    const proc = `w${++hired}`;
    const config = {
      proc,
      entry,
      folder,
      seed: random.fork(),
      keys,
      ttl: environment.ttl,
      timeScale: environment.timeScale ?? environment.ttl,
      loops: localHandoffs === undefined ? loops : 2 * loops,
      localHandoffs,
      usesTickets: environment.usesTickets,
      defect,
    };
    return WorkerProcess.start(config, registers, record);
  });
  const stopMonitoring = await monitorHolders(environment, keys, record);
  // Under a fault that must not cost a hold, renewals have only milliseconds to spare, so even short stalls matter.
  const isTight = faults.some(({ sparesHolds }) => sparesHolds);
  const stalls = new StallWatch(
    (from, ts) => record({ ts, proc: "nemesis", op: "stall", from }),
    () => isTight,
  );
  let stuck = 0;
  try {
    const end = now() + options.seconds * 1_000;
    const enough = (effective: number): boolean =>
      now() >= end || (minimum !== undefined && effective >= minimum.faults && registers.sections >= minimum.sections);
    const afterFault = (effective: number): boolean => {
      const long =
        minimum && effective > 0 && longHoldsFor({ sections: registers.sections, faults: effective }, minimum);
      if (long) {
        for (const worker of workers.processes) worker.mix(long);
      }
      return enough(effective);
    };
    if (faults.length > 0) {
      await injectFaults({ faults, environment, workers, random, record }, afterFault);
    } else {
      while (!enough(Number.POSITIVE_INFINITY)) await sleep(100);
    }
    await environment.settle?.();
  } finally {
    stuck = await workers.leave();
    await stopMonitoring();
    stalls.stop();
  }
  if (stuck > 0) record({ ts: now(), proc: "pool", op: "end", how: "stuck", why: `${stuck} workers` });
  const after = [...(await probe(environment, keys)), ...(await leftovers(environment))];
  history.close();
  const { ttl, recovery, deadWaiter } = environment;
  const having = (trait: Trait): readonly string[] => faults.filter((fault) => fault[trait]).map(({ name }) => name);
  const judgedBy = {
    guarantees: environment.unordered ? { ...guarantees, order: "none" as const } : guarantees,
    ttl,
    recovery,
    deadWaiter,
    localHandoffs,
    untilListening: environment.untilListening,
    forgetting: having("forgets"),
    losingTokens: having("losesTokens"),
    movingClock: having("movesClock"),
    cutting: having("endsConnections"),
    cuttingLast: having("endsConnectionsLast"),
    keepingSessions: having("keepsSessions"),
    sparingHolds: having("sparesHolds"),
  };
  const run = observedRun(readHistory(folder), judgedBy);
  return { run, violations: [...checkers.flatMap((check) => check(run)), ...after] };
}

/**
 * Adjusts the time limits to these faults. If a fault lets a dead waiter block the queue for longer, recovery may take
 * longer by the same amount.
 */
function withBoundsOf(faults: readonly Fault[], environment: Environment): Environment {
  const deadWaiter = Math.max(environment.deadWaiter, ...faults.map((fault) => fault.deadWaiter ?? 0));
  return { ...environment, deadWaiter, recovery: environment.recovery + deadWaiter - environment.deadWaiter };
}
