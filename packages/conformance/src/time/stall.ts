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
  let [maxConcurrent, run, end] = [0, 0, -Infinity];
  for (const { from, to } of stalls) {
    const lost = to - from;
    run = from - end <= lost ? run + lost : lost;
    maxConcurrent = Math.max(maxConcurrent, run);
    end = to;
  }
  return maxConcurrent;
}
