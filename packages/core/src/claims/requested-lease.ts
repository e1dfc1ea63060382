import { leaseEnd } from "./lease-validity.js";

/** The options that determine how long a hold may last. */
export interface LeaseOptions {
  /** The full key, for error messages. */
  readonly key: string;
  /** The lease duration, in milliseconds. */
  readonly ttl: number;
  /** If false, the hold is not renewed automatically and expires after its ttl. Default: true. */
  readonly autoRenew?: boolean | undefined;
  /** Renewal stops after this many milliseconds. Default: no limit. */
  readonly maxHold?: number | undefined;
}

/**
 * Enforces the caller's `ttl`, `autoRenew` and `maxHold`. Core ends the hold at `end` even if the backend would keep it
 * longer. All times are on the monotonic clock.
 */
export class RequestedLease {
  readonly autoRenew: boolean;
  /** Automatic renewal stops at this time. */
  readonly renewUntil: number;
  /** The most recently requested ttl, in milliseconds. The backend may apply a different one. */
  ttl: number;
  /** When `ttl` was requested. */
  ttlSince: number;
  /** When core ends the hold. */
  end: number;

  constructor({ ttl, autoRenew = true, maxHold = Number.POSITIVE_INFINITY }: LeaseOptions, sentAt: number) {
    this.autoRenew = autoRenew;
    this.renewUntil = sentAt + maxHold;
    this.ttl = ttl;
    this.ttlSince = sentAt;
    this.end = this.#endFrom(sentAt);
  }

  /** Records the ttl of an `extend` request that was sent at `sentAt`. */
  setTtl(ttl: number, sentAt: number): void {
    this.ttl = ttl;
    this.ttlSince = sentAt;
  }

  /** Moves `end` after the renewal that was sent at `sentAt` has succeeded. */
  restart(sentAt: number): void {
    this.end = this.#endFrom(sentAt);
  }

  #endFrom(sentAt: number): number {
    const latestEnd = Math.max(this.renewUntil, sentAt) + this.ttl;
    return this.autoRenew ? latestEnd : Math.min(latestEnd, leaseEnd(sentAt, this.ttl));
  }
}
