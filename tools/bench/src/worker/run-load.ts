import { randomInt } from "node:crypto";
import { setImmediate as nextTurn, setTimeout as delay } from "node:timers/promises";
import type { Locker, OpenLocker, Release } from "../subjects/locker.js";
import type { Load } from "../workloads/workload.js";
import type { Job } from "./job.js";
import { type LoadSample, MeasuringWindow, type Timing } from "./measuring-window.js";

/** The connected clients of one process. */
export interface ConnectedLoad {
  run(timing: Timing): Promise<LoadSample>;
  disconnect(): Promise<unknown>;
}

/** Connects the clients of one process. A run rejects if it sees too many holders of its one key. */
export async function connectLoad(open: OpenLocker, { url, key, work }: Job<Load>): Promise<ConnectedLoad> {
  const { processes = 1, clients = 1, callers, keys, holdMs = 0, spreadMs = 0, readers = false, burst = false } = work;
  const lockers = await Promise.all(Array.from({ length: clients }, async () => open(url)));
  // Clients connect at their first lock, and some open another connection at their first wait. That can take longer
  // than the ramp-up, and would count as a wait.
  await Promise.all(
    lockers.map(async (locker) => {
      const release = await locker.acquire(key, false);
      await release();
    }),
  );

  const seesEveryHandOff = keys === "one" && processes === 1 && !readers;
  let releasedAt = 0;
  let holders = 0;

  async function runCaller(locker: Locker, caller: number, window: MeasuringWindow): Promise<void> {
    const callerKey = keys === "one" || keys === "ten" ? key : `${key}-${caller}`;
    const isReader = readers && caller % 10 !== 0;
    if (spreadMs > 0) await delay(randomInt(spreadMs));
    for (let section = 1; !window.isOver; section++) {
      const calledAt = performance.now();
      const name = keys === "new" ? `${callerKey}-${section}` : callerKey;
      const release = await (work.setSize ? acquireSet(locker, name, work) : locker.acquire(name, isReader));
      const waitMs = performance.now() - calledAt;
      holders += 1;
      if (seesEveryHandOff) {
        if (holders > (locker.maxHolders ?? 1)) throw new Error(`${holders} callers hold the lock at the same time.`);
        window.recordHandOff(releasedAt);
      }
      if (holdMs > 0) await delay(burst ? holdMs : randomInt(1, 2 * holdMs));
      holders -= 1;
      if (seesEveryHandOff) releasedAt = performance.now();
      await release();
      window.record(caller, waitMs);
      if (burst) return;
      // In-memory locks only wait for promises, which would starve timers and sockets.
      if (section % 256 === 0) await nextTurn();
    }
  }

  return {
    run: async (timing) => {
      const startedAt = performance.now();
      const window = new MeasuringWindow(clients * callers, burst ? { rampUpMs: 0, windowMs: Infinity } : timing);
      await Promise.all(
        lockers.flatMap((locker, client) =>
          Array.from({ length: callers }, (_, index) => runCaller(locker, client * callers + index, window)),
        ),
      );
      return { ...(burst && { burstMs: performance.now() - startedAt }), ...window.sample() };
    },
    disconnect: () => Promise.all(lockers.map((locker) => locker.close())),
  };
}

function acquireSet(locker: Locker, prefix: string, { keys, setSize = 1 }: Load): Promise<Release> {
  if (locker.acquireAll === undefined) throw new Error("This subject cannot lock a set of keys.");
  const chosen = new Set<string>();
  while (chosen.size < setSize) chosen.add(`${prefix}-${keys === "ten" ? randomInt(10) : chosen.size}`);
  return locker.acquireAll([...chosen]);
}
