import { monotonicNow } from "./clock.js";

/** The average interval between polls, across all claims in this process. */
const gap = 4;
/**
 * Other claims can postpone a poll by at most this much. Redis keeps a grant for a polling claim only slightly longer.
 */
const longest = 5_000;

/** The time of the most recently reserved polling slot. */
let last = 0;

/**
 * A process-wide rate limiter for claims that poll because the backend cannot notify them. Returns the delay before the
 * next poll, in milliseconds: `minDelayMs`, or more if many claims are polling.
 */
export function pollDelay(wanted: number): number {
  const now = monotonicNow();
  // A slot this far ahead was reserved under fake timers that have since been removed.
  if (last > now + longest) last = now;
  last = Math.min(Math.max(last, now) + gap, now + longest);
  return Math.max(wanted, last - now);
}
