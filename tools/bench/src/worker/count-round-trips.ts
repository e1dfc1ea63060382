import type { Figures } from "../report/figures.js";
import { medianOf } from "../report/measurement.js";
import type { OpenLocker } from "../subjects/locker.js";

const laterLocks = 5;

/**
 * Resolves with the round trips that a caller waits for a new key. It divides durations instead of counting requests,
 * because a caller does not wait for requests that run in the background.
 */
export async function countRoundTrips(
  open: OpenLocker,
  url: string,
  key: string,
  roundTripMs: number,
): Promise<Figures> {
  let keys = 0;
  async function runClient(locks: number): Promise<readonly number[]> {
    const trips: number[] = [];
    let startedAt = performance.now();
    const locker = await open(url);
    while (trips.length < locks) {
      const release = await locker.acquire(`${key}-${keys++}`);
      trips.push((performance.now() - startedAt) / roundTripMs);
      await release();
      startedAt = performance.now();
    }
    await locker.close();
    return trips;
  }

  // The first client loads the driver and creates the tables.
  await runClient(1);
  const [first = Number.NaN, ...later] = await runClient(1 + laterLocks);
  return { firstLockTrips: first, acquireTrips: medianOf(later) ?? Number.NaN };
}
