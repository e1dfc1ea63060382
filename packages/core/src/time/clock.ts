/**
 * Returns the time in milliseconds on a monotonic clock. Every deadline in dlock refers to this clock. It looks up
 * `performance.now` on each call, so that fake timers work.
 */
export function monotonicNow(): number {
  return performance.now();
}
