import type { ShownHolder } from "../terminal/status-lines.js";

/** dlock neither chooses nor suggests a longer grace: such a lease usually has no holder that renews it. */
export const maxAdvisedGraceMs = 600_000;
/** The release has to see that the lease has expired before its grace ends. */
const marginMs = 1_000;

/** Returns the longest remaining lease of the holders that may still be working, or 0 if none has a lease. */
export function remainingLeaseMs(holders: readonly ShownHolder[]): number {
  const leases = holders.filter(({ finished }) => !finished).map(({ expiresIn = 0 }) => expiresIn);
  return Math.max(0, ...leases.filter(Number.isFinite));
}

/** Extends the grace to the remaining lease, because by its end even a silent holder knows that it lost the lock. */
export function extendGrace(grace: number, holders: readonly ShownHolder[]): number {
  const leaseMs = remainingLeaseMs(holders);
  return leaseMs <= grace ? grace : Math.min(leaseMs + marginMs, maxAdvisedGraceMs);
}
