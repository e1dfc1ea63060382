/** A smaller backlog is not what fills a heap. */
const minBacklog = 1_000;
/** V8 collects the garbage well before this share of the heap is left, and ends the process soon after it. */
const minFreeShare = 0.3;
/** An application that needs most of a large heap may still have a backlog, if this much is free for each call. */
const spareBytesPerCall = 8_000;
/** If the heap grows by more than this for each call, the rest is the application's own data. */
const maxBytesPerCall = 256_000;
/** dlock's own part of a waiting call. */
const ownBytesPerCall = 3_400;
const callsPerCheck = 50;

let callsUntilCheck = 0;
let isShort = false;
/** The least that the heap has held since a call last found a small backlog. */
let baseline = Infinity;

/** True if a backlog of this size must not grow. A process that ran out of memory would lose the locks that it holds. */
export function isHeapShort(backlog: number): boolean {
  if (backlog < minBacklog) {
    callsUntilCheck = 0;
    baseline = Infinity;
    return false;
  }
  callsUntilCheck -= 1;
  if (callsUntilCheck > 0) return isShort;
  const { limit, used } = measureHeap(backlog);
  baseline = Math.min(baseline, used);
  // Calls with large payloads need more room, because V8 can give up when a fifth of the heap is still free.
  // Growth counts even while the backlog keeps its size, because large calls may be replacing small ones.
  const growth = Math.min(used - baseline, maxBytesPerCall * backlog);
  isShort = limit - used < Math.min(minFreeShare * limit, Math.max(spareBytesPerCall * backlog, growth));
  callsUntilCheck = callsPerCheck;
  return isShort;
}

/**
 * Waiting calls end up in the old generation, whose limit V8 reports only together with that of the young one. Unless a
 * flag sets one of them, the young one is small beside the old one.
 */
function measureHeap(backlog: number): { readonly limit: number; readonly used: number } {
  try {
    const v8 = process.getBuiltinModule("node:v8");
    const heap = v8.getHeapStatistics();
    const young = v8.getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
    // What the backlog cannot account for in the young generation is mostly garbage.
    const used = heap.used_heap_size - Math.max(0, (young?.space_used_size ?? 0) - ownBytesPerCall * backlog);
    const { resourceLimits } = process.getBuiltinModule("node:worker_threads");
    const oldMb = flagValue("max-old-space-size") || resourceLimits?.maxOldGenerationSizeMb || Infinity;
    const youngMb = 3 * flagValue("max-semi-space-size");
    return { limit: Math.min(heap.heap_size_limit - youngMb * 2 ** 20, oldMb * 2 ** 20), used };
  } catch {
    // Not every runtime has these statistics.
    return { limit: Infinity, used: 0 };
  }
}

/** Returns the last value of a numeric flag of Node, or 0 if it is not set. */
function flagValue(name: string): number {
  const flags = [process.env["NODE_OPTIONS"], ...process.execArgv].join(" ").replaceAll("_", "-");
  return Number(new RegExp(`.*--${name}=(\\d+)`).exec(flags)?.[1] ?? 0);
}
