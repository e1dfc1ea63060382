import type { Locks } from "@dlock/core";
import { until } from "@dlock/testbed/kit";

/**
 * Makes each process in turn wait for a key that the first one holds. The first then releases the key and immediately
 * requests it again. Resolves with the processes in the order in which they got the lock. `waiting` must resolve with
 * the number of waiters that the server knows about.
 */
export async function servedOrder(
  all: readonly Locks[],
  key: string,
  waiting: () => Promise<number>,
): Promise<number[]> {
  const served: number[] = [];
  const queueCall = (index: number) => all[index]!.withLock(key, () => void served.push(index));
  // Open the connections and create the tables before any process waits.
  for (const locks of all) await locks.withLock(key, () => {});
  const lock = await all[0]!.acquire(key);
  const calls = [];
  for (let index = 1; index < all.length; index++) {
    calls.push(queueCall(index));
    await until(async () => (await waiting()) === index);
  }
  await lock.release();
  await Promise.all([...calls, queueCall(0)]);
  return served;
}
