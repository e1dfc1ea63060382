import { monotonicNow } from "@dlock/core/adapter";

const maxDelayPerBlockerMs = 50;
const maxDelayMs = 250;

/**
 * Decides when a waiter polls. It measures how fast the queue moves and sleeps through most of the expected wait, so
 * the waiter at the head polls often and the others seldom.
 */
export class PollSchedule {
  readonly #waitingSince: number;
  readonly #initialBlockers: number;

  constructor(waitingSince: number, initialBlockers: number) {
    this.#waitingSince = waitingSince;
    this.#initialBlockers = initialBlockers;
  }

  /** Returns the ms until the next poll of a waiter that has `blockers` entries ahead of it. */
  delayMs(blockers: number): number {
    const now = monotonicNow();
    const turnMs = (now - this.#waitingSince) / Math.max(1, this.#initialBlockers - blockers);
    const expectedMs = turnMs * Math.max(0.8 * (blockers - 1), 0.25);
    const delayMs = Math.max(2, Math.min(expectedMs, maxDelayPerBlockerMs * blockers, maxDelayMs));
    // Rounding to a common grid makes the polls of different keys coincide, so that they share a request.
    const gridMs = 2 ** Math.floor(Math.log2(delayMs / 2));
    return Math.round((now + delayMs) / gridMs) * gridMs - now;
  }
}
