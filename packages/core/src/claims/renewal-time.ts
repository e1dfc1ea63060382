/** A renewal may be moved earlier by this fraction of the lease, so that backends can batch it with others. */
const batchFraction = 1 / 300;

/**
 * Returns when to renew a lease that lasts `durationMs` starting at `from`: after a third of it has elapsed. The time
 * is rounded down to a grid, so that many holds renew at the same moment.
 */
export function renewalTime(from: number, durationMs: number): number {
  const gridMs = durationMs * batchFraction;
  return Math.max(from, Math.floor((from + durationMs / 3) / gridMs) * gridMs);
}
