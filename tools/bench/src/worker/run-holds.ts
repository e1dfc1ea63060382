import { setTimeout as delay } from "node:timers/promises";
import type { Figures } from "../report/figures.js";
import type { OpenLocker } from "../subjects/locker.js";
import { coreShare, usedHeap } from "./process-usage.js";

/** ms between two renewals of a lock, at the default ttl. */
const renewalPeriod = 10_000;

/** Holds many locks until each of them was renewed twice. Resolves with their memory, and with what the second renewals cost. */
export async function runHolds(open: OpenLocker, url: string, count: number, key: string): Promise<Figures> {
  const locker = await open(url);
  // What the first lock brings with it is not a hold's.
  await (
    await locker.acquire(key)
  )();
  const before = usedHeap();
  const releases = await Promise.all(Array.from({ length: count }, (_, place) => locker.acquire(`${key}-${place}`)));
  const heapPerHold = (usedHeap() - before) / count;
  // The first renewals of a process run code that nothing has warmed up.
  await delay(renewalPeriod);
  const cpuOfHolds = await coreShare(renewalPeriod);
  await Promise.all(releases.map((release) => release()));
  await locker.close();
  return { heapPerHold, cpuOfHolds };
}
