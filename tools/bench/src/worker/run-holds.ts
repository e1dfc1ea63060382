import { setTimeout as delay } from "node:timers/promises";
import type { Figures } from "../report/figures.js";
import type { OpenLocker } from "../subjects/locker.js";
import { coreShare, usedHeap } from "./process-usage.js";

/** The interval between renewals at the default ttl. */
const renewalIntervalMs = 10_000;

/** Holds many locks for two renewals. Resolves with their heap usage and the CPU cost of the second renewal. */
export async function runHolds(open: OpenLocker, url: string, count: number, key: string): Promise<Figures> {
  const locker = await open(url);
  // Keep the one-time allocations of the first lock out of the measurement.
  await (
    await locker.acquire(key)
  )();
  const before = usedHeap();
  const releases = await Promise.all(Array.from({ length: count }, (_, index) => locker.acquire(`${key}-${index}`)));
  const heapPerHold = (usedHeap() - before) / count;
  // The first renewals of a process run cold code.
  await delay(renewalIntervalMs);
  const cpuOfHolds = await coreShare(renewalIntervalMs);
  await Promise.all(releases.map((release) => release()));
  await locker.close();
  return { heapPerHold, cpuOfHolds };
}
