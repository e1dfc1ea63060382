import { monotonicNow } from "@dlock/core/adapter";

const maxDelayPerBlockerMs = 50;
const maxDelayMs = 250;
/** Once its queue has stood still for this long, as behind a leader, a waiter polls only every `standbyDelayMs`. */
const standbyAfterMs = 60_000;
const standbyDelayMs = 1_000;
/**
 * The share of the turns ahead that a waiter sleeps through. The measured turn includes the time for which earlier
 * waiters overslept, so with a share near 1, one late waiter would make all others late, and they the next ones.
 */
const sleptShare = 0.35;
/** The waiter at the head polls after this share of a turn. */
const minSleptTurns = 0.125;

/**
 * Decides when a waiter polls. It measures how fast the queue moves and sleeps through a part of the expected wait, so
 * the waiter at the head polls often and the others seldom.
 */
export class PollSchedule {
  readonly #waitingSince: number;
  readonly #initialBlockers: number;
  #lastMove: { readonly blockers: number; readonly at: number };

  constructor(waitingSince: number, initialBlockers: number) {
    this.#waitingSince = waitingSince;
    this.#initialBlockers = initialBlockers;
    this.#lastMove = { blockers: initialBlockers, at: waitingSince };
  }

  /** Returns the least delay for a waiter that now has `blockers` entries ahead of it. It is 0 in a moving queue. */
  minDelayMs(blockers: number): number {
    const now = monotonicNow();
    if (blockers !== this.#lastMove.blockers) this.#lastMove = { blockers, at: now };
    return now - this.#lastMove.at < standbyAfterMs ? 0 : standbyDelayMs;
  }

  /** Returns the ms until the next poll of a waiter that has `blockers` entries ahead of it. */
  delayMs(blockers: number): number {
    const now = monotonicNow();
    const turnMs = (now - this.#waitingSince) / Math.max(1, this.#initialBlockers - blockers);
    const expectedMs = turnMs * Math.max(sleptShare * (blockers - 1), minSleptTurns);
    const delayMs = Math.max(
      2,
      this.minDelayMs(blockers),
      Math.min(expectedMs, maxDelayPerBlockerMs * blockers, maxDelayMs),
    );
    // Rounding to a common grid makes the polls of different keys coincide, so that they share a request.
    const gridMs = 2 ** Math.floor(Math.log2(delayMs / 2));
    return Math.round((now + delayMs) / gridMs) * gridMs - now;
  }
}
