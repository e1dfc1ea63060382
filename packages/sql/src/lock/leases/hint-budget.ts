import { monotonicNow } from "@dlock/core/adapter";

const most = 10;
/** Refills no faster than a waiter polls without notifications. */
const refill = 100;

/**
 * A token bucket for the polls that notifications trigger for one key. Any database user can send a NOTIFY, so a poll
 * that finds the lock still held costs a token. A poll that finds it free costs none, so real releases are not delayed.
 */
export class HintBudget {
  /** When the bucket will be full again. */
  #full = 0;

  /** How long the next notification has to wait before it may trigger a poll. */
  get delay(): number {
    return Math.max(0, this.#full - monotonicNow() - (most - 1) * refill);
  }

  spend(): void {
    this.#full = Math.max(this.#full, monotonicNow()) + refill;
  }
}
