/** A period in which a runnable process got no CPU time. Times come from `performance.now()`. */
export interface Stall {
  /** When the process stopped running, in milliseconds. */
  readonly from: number;
  /** When the process ran again, in milliseconds. */
  readonly to: number;
}

/** Returns how many milliseconds of the period were lost to stalls. */
export function stalledTime(stalls: readonly Stall[], from: number, to: number): number {
  return stalls.reduce((sum, stall) => sum + Math.max(0, Math.min(stall.to, to) - Math.max(stall.from, from)), 0);
}

/**
 * Returns the length of the longest stall in milliseconds. Two stalls are merged if the gap between them is no longer
 * than the second stall.
 */
export function longestStall(stalls: readonly Stall[]): number {
  let longestMs = 0;
  let mergedMs = 0;
  let previousEnd = -Infinity;
  for (const { from, to } of stalls) {
    const lengthMs = to - from;
    const isMerged = from - previousEnd <= lengthMs;
    mergedMs = isMerged ? mergedMs + lengthMs : lengthMs;
    longestMs = Math.max(longestMs, mergedMs);
    previousEnd = to;
  }
  return longestMs;
}
