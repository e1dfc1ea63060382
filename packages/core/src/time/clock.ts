/**
 * Returns the time in milliseconds on a monotonic clock. Every deadline in dlock refers to this clock. It looks up
 * `performance.now` on each call, so that fake timers work.
 */
export function monotonicNow(): number {
  return performance.now();
}

/**
 * Returns the allowance for clock drift over a duration, in milliseconds: 1% plus 2 ms, as in the Redlock algorithm.
 */
export function driftMargin(durationMs: number): number {
  return durationMs / 100 + 2;
}
