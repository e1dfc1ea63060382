import { setTimeout as delay } from "node:timers/promises";

/** Resolves with the part of a core, from 0 to 1, that this process uses for so many ms. */
export async function coreShare(length: number): Promise<number> {
  const [since, before] = [performance.now(), process.cpuUsage()];
  await delay(length);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / (performance.now() - since);
}

/** Returns the bytes that are in use on the heap. */
export function usedHeap(): number {
  if (globalThis.gc === undefined) throw new Error("needs node --expose-gc");
  globalThis.gc();
  return process.memoryUsage().heapUsed;
}
