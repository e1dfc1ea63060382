import { setTimeout as delay } from "node:timers/promises";
import { GCProfiler, getHeapStatistics } from "node:v8";

/** Resolves with the fraction of a core that this process uses during the next `durationMs`. */
export async function coreShare(durationMs: number): Promise<number> {
  const [since, before] = [performance.now(), process.cpuUsage()];
  await delay(durationMs);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / (performance.now() - since);
}

/** Returns a function that stops the count, and returns the bytes allocated on the heap since, including garbage. */
export function countAllocations(): () => number {
  const profiler = new GCProfiler();
  profiler.start();
  const usedAtStart = getHeapStatistics().used_heap_size;
  return () => {
    let bytes = getHeapStatistics().used_heap_size - usedAtStart;
    for (const { beforeGC, afterGC } of profiler.stop().statistics) {
      bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    }
    return bytes;
  };
}

/** Returns the bytes that are in use on the heap. */
export function usedHeap(): number {
  if (globalThis.gc === undefined) throw new Error("needs node --expose-gc");
  globalThis.gc();
  return process.memoryUsage().heapUsed;
}
