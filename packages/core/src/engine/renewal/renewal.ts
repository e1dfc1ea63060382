import type { Claim } from "../../contract/claim.js";
import { hadNoEffect } from "../../errors/classify.js";
import type { LeaseRestart, LeaseValidity } from "./lease-validity.js";

/** A renewal may be moved earlier by this fraction of the lease, so that backends can batch it with others. */
const batchFraction = 1 / 300;
/** A reply can take this long without a fault, for example if a connection has to be opened first. */
const minResendDelayMs = 2_000;

/**
 * Returns when to renew a lease that lasts `durationMs` starting at `from`: after a third of it has elapsed. The time
 * is rounded down to a grid, so that many holds renew at the same moment.
 */
export function renewalTime(from: number, durationMs: number): number {
  const gridMs = durationMs * batchFraction;
  return Math.max(from, Math.floor((from + durationMs / 3) / gridMs) * gridMs);
}

/**
 * Returns how long a renewal waits for its reply before it is sent again. After a slow round trip it waits longer,
 * because copies would only add to the backend's load.
 */
export function resendDelay(ttlMs: number, lastRoundTripMs: number): number {
  return Math.max(ttlMs / 10, minResendDelayMs, 2 * lastRoundTripMs);
}

/**
 * One renewal request. It keeps `LeaseValidity` informed as it moves through these states:
 *
 * - Sent: it may take effect at any time, so a shorter ttl must be assumed to apply already.
 * - Overdue: the caller has stopped waiting, but a late reply still counts.
 * - Confirmed: it proves a lease that starts when the request was sent.
 * - Unanswered: it failed and proves nothing, but it may still take effect.
 * - No effect: it failed with an error that guarantees that it will never take effect.
 */
export class Renewal {
  /** The ttl that the caller requested, in milliseconds. */
  readonly ttl: number;
  /** True if this renewal makes the lease expire earlier than it would have. */
  readonly shortensLease: boolean;
  isOverdue = false;
  /** True once the caller has an outcome, which may come from another copy of this request. */
  isSuperseded = false;
  readonly #lease: LeaseValidity;
  readonly #restart: LeaseRestart;

  /** Create it just before calling `send`. Pass `backendTtl` if the backend applies a different ttl than requested. */
  constructor(lease: LeaseValidity, ttl: number, backendTtl: number = ttl) {
    const previousEnd = lease.end;
    this.ttl = ttl;
    this.#lease = lease;
    this.#restart = lease.sending(backendTtl);
    this.shortensLease = lease.end < previousEnd;
  }

  /** The monotonic time just before the request was sent. */
  get sentAt(): number {
    return this.#restart.asked.at;
  }

  /** The lease duration that a successful reply proves. An overlapping request with a shorter ttl reduces it. */
  get provenTtl(): number {
    return this.#restart.provenTtl;
  }

  /** Resolves with false if the lock is certainly lost. Rejects if the request fails. */
  async send(claim: Claim): Promise<boolean> {
    try {
      return (await claim.renew?.(this.ttl)) ?? true;
    } catch (error) {
      if (hadNoEffect(error)) this.#lease.hadNoEffect(this.#restart);
      else this.#lease.unanswered(this.#restart);
      throw error;
    }
  }

  /** Applies the successful reply to the lease. Returns false if a newer renewal was confirmed first. */
  confirm(): boolean {
    return this.#lease.confirmed(this.#restart);
  }
}
