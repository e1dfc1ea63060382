import { setTimeout as delay } from "node:timers/promises";

/** Resolves with the fraction of a core that this process uses during the next `durationMs`. */
export async function coreShare(durationMs: number): Promise<number> {
  const [since, before] = [performance.now(), process.cpuUsage()];
  await delay(durationMs);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / (performance.now() - since);
}

/** Returns the bytes that are in use on the heap. */
export function usedHeap(): number {
  if (globalThis.gc === undefined) throw new Error("needs node --expose-gc");
  globalThis.gc();
  return process.memoryUsage().heapUsed;
}
