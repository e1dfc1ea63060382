import { monotonicNow } from "@dlock/core/adapter";

const maxBurst = 10;
/** Refills no faster than a waiter polls without notifications. */
const refillMs = 100;

/**
 * A token bucket for the polls that notifications trigger for one key. Any database user can send a NOTIFY, so a poll
 * that finds the lock still held costs a token. A poll that finds it free costs none, so real releases are not delayed.
 */
export class NotifyRateLimiter {
  /** When the bucket will be full again. */
  #fullAt = 0;

  /** How long the next notification has to wait before it may trigger a poll. */
  get delayMs(): number {
    return Math.max(0, this.#fullAt - monotonicNow() - (maxBurst - 1) * refillMs);
  }

  recordUselessPoll(): void {
    this.#fullAt = Math.max(this.#fullAt, monotonicNow()) + refillMs;
  }
}
