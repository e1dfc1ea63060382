/**
 * Exponential backoff with jitter. Returns the delay in milliseconds before the next retry. The upper bound doubles
 * with each failure, from 10 ms up to `maxDelayMs`. The delay is a random value between half of that bound and all of
 * it, so that clients do not retry in lockstep.
 */
export function backoff(failures: number, maxDelayMs = 1_000): number {
  const upperBoundMs = Math.min(maxDelayMs, 10 * 2 ** Math.min(failures, 20));
  return upperBoundMs * (0.5 + Math.random() / 2);
}
