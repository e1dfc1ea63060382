import { setTimeout as delay } from "node:timers/promises";
import type { Figures } from "../report/figures.js";
import type { OpenLocker } from "../subjects/locker.js";
import { coreShare, usedHeap } from "./process-usage.js";

/** ms in which everybody has asked once, and pauses between attempts have grown. */
const settling = 1_000;
const length = 2_000;

/** Lets many callers wait, each for a key that somebody else holds. Resolves with their memory and what they cost. */
export async function runWaiters(open: OpenLocker, url: string, count: number, key: string): Promise<Figures> {
  const [holder, waiter] = [await open(url), await open(url)];
  const keys = Array.from({ length: count }, (_, place) => `${key}-${place}`);
  const releases = await Promise.all(keys.map((each) => holder.acquire(each)));
  // What the first lock brings with it is not a waiter's.
  await (
    await waiter.acquire(key)
  )();
  const before = usedHeap();
  const waits = keys.map(async (each) => (await waiter.acquire(each))());
  await delay(settling);
  const heapPerWaiter = (usedHeap() - before) / count;
  const cpuOfWaiters = await coreShare(length);
  await Promise.all(releases.map((release) => release()));
  await Promise.all(waits);
  await Promise.all([holder.close(), waiter.close()]);
  return { heapPerWaiter, cpuOfWaiters };
}
