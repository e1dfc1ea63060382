import { monotonicNow } from "./clock.js";

/** The average interval between polls, across all claims in this process. */
const intervalMs = 4;
/**
 * Other claims can postpone a poll by at most this much. Redis keeps a grant for a polling claim only slightly longer.
 */
const maxPostponeMs = 5_000;

/** The time of the most recently scheduled poll. */
let lastPollAt = 0;

/**
 * A process-wide rate limiter for claims that poll because the backend cannot notify them. Returns the delay before the
 * next poll, in milliseconds: `minDelayMs`, or more if many claims are polling.
 */
export function pollDelay(minDelayMs: number): number {
  const now = monotonicNow();
  // A poll this far ahead was scheduled under fake timers that have since been removed.
  if (lastPollAt > now + maxPostponeMs) lastPollAt = now;
  lastPollAt = Math.min(Math.max(lastPollAt, now) + intervalMs, now + maxPostponeMs);
  return Math.max(minDelayMs, lastPollAt - now);
}
