import { setTimeout as delay } from "node:timers/promises";
import type { Figures } from "../report/figures.js";
import type { OpenLocker } from "../subjects/locker.js";
import { coreShare, usedHeap } from "./process-usage.js";

/** Long enough for every waiter to make its first attempt and for the backoff to grow. */
const settleMs = 1_000;
const windowMs = 2_000;

/** Makes many callers wait, each for a different held key. Resolves with their heap and CPU usage. */
export async function runWaiters(open: OpenLocker, url: string, count: number, key: string): Promise<Figures> {
  const [holder, waiter] = [await open(url), await open(url)];
  const keys = Array.from({ length: count }, (_, index) => `${key}-${index}`);
  const releases = await Promise.all(keys.map((heldKey) => holder.acquire(heldKey)));
  // Keep the one-time allocations of the first lock out of the measurement.
  await (
    await waiter.acquire(key)
  )();
  const before = usedHeap();
  const waits = keys.map(async (heldKey) => (await waiter.acquire(heldKey))());
  await delay(settleMs);
  const heapPerWaiter = (usedHeap() - before) / count;
  const cpuOfWaiters = await coreShare(windowMs);
  await Promise.all(releases.map((release) => release()));
  await Promise.all(waits);
  await Promise.all([holder.close(), waiter.close()]);
  return { heapPerWaiter, cpuOfWaiters };
}
