import { setImmediate as nextTurn, setTimeout as delay } from "node:timers/promises";
import type { Locker, OpenLocker } from "../subjects/locker.js";
import type { Load } from "../workloads/workload.js";
import { type LoadSample, MeasuringWindow } from "./measuring-window.js";

/** Times of a measurement, ms. */
export interface Times {
  readonly warmUp: number;
  readonly length: number;
}

/** Runs the callers of one process. `key` is the one that all want, or the beginning of each one's own. */
export async function runLoad(
  open: OpenLocker,
  url: string,
  { clients = 1, callers, keys, hold = 0, readers = false }: Load,
  key: string,
  { warmUp, length }: Times,
): Promise<LoadSample> {
  const lockers = await Promise.all(Array.from({ length: clients }, async () => open(url)));
  // Clients connect at their first lock, and some again at their first wait. That takes longer than the warm-up, and would count as a wait.
  if (clients > 1) await Promise.all(lockers.map(async (locker) => (await locker.acquire(key, false))()));
  const window = new MeasuringWindow(clients * callers, warmUp, length);

  async function call(locker: Locker, caller: number): Promise<void> {
    const mine = keys === "one" ? key : `${key}-${caller}`;
    const reads = readers && caller % 10 !== 0;
    for (let turn = 1; !window.isOver; turn++) {
      const asked = performance.now();
      const release = await locker.acquire(mine, reads);
      const entered = performance.now();
      if (hold > 0) await delay(hold);
      await release();
      window.count(caller, asked, entered);
      // In memory, nothing else would ever let timers and sockets have their turn.
      if (turn % 256 === 0) await nextTurn();
    }
  }

  await Promise.all(
    lockers.flatMap((locker, client) =>
      Array.from({ length: callers }, (_, place) => call(locker, client * callers + place)),
    ),
  );
  await Promise.all(lockers.map((locker) => locker.close()));
  return window.sample();
}
