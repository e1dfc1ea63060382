import { monotonicNow } from "./clock.js";

/** The average interval between polls, across all claims in this process. */
const slotMs = 4;
/**
 * Other claims can postpone a poll by at most this much. Redis keeps a grant for a polling claim only slightly longer.
 */
const maxPostponeMs = 5_000;

/** The time of the most recently reserved polling slot. */
let lastSlotAt = 0;

/**
 * A process-wide rate limiter for claims that poll because the backend cannot notify them. Returns the delay before the
 * next poll, in milliseconds: `minDelayMs`, or more if many claims are polling.
 */
export function pollDelay(minDelayMs: number): number {
  const now = monotonicNow();
  // A slot this far ahead was reserved under fake timers that have since been removed.
  if (lastSlotAt > now + maxPostponeMs) lastSlotAt = now;
  lastSlotAt = Math.min(Math.max(lastSlotAt, now) + slotMs, now + maxPostponeMs);
  return Math.max(minDelayMs, lastSlotAt - now);
}
