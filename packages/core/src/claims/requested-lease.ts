import { leaseEnd } from "./lease-validity.js";

/** The parts of a request that say how long a hold may last. */
export interface LeaseTerms {
  readonly key: string;
  /** ms */
  readonly ttl: number;
  /** false: nothing renews the hold, and it ends at its ttl. Default true. */
  readonly autoRenew?: boolean | undefined;
  /** ms after which renewal stops; default: never. */
  readonly maxHold?: number | undefined;
}

/**
 * The lease as the caller asked for it, and the time at which core ends the hold, even if the backend would keep it
 * longer.
 */
export class RequestedLease {
  readonly autoRenew: boolean;
  /** Monotonic ms after which nothing renews the hold any more. */
  readonly renewUntil: number;
  /** ms that were asked for last; the backend may keep another ttl. */
  ttl: number;
  /** Monotonic ms at which `ttl` was asked for. */
  ttlSince: number;
  /** Monotonic ms at which core ends the hold. */
  end: number;

  constructor({ ttl, autoRenew = true, maxHold = Number.POSITIVE_INFINITY }: LeaseTerms, askedAt: number) {
    this.autoRenew = autoRenew;
    this.renewUntil = askedAt + maxHold;
    this.ttl = ttl;
    this.ttlSince = askedAt;
    this.end = this.#endFrom(askedAt);
  }

  /** Sets the ttl that a call of `extend` asked for at `askedAt` (monotonic ms). */
  setTtl(ttl: number, askedAt: number): void {
    this.ttl = ttl;
    this.ttlSince = askedAt;
  }

  /** Moves the end, after a success of the renewal that was sent at `askedAt` (monotonic ms). */
  restart(askedAt: number): void {
    this.end = this.#endFrom(askedAt);
  }

  #endFrom(askedAt: number): number {
    const last = Math.max(this.renewUntil, askedAt) + this.ttl;
    return this.autoRenew ? last : Math.min(last, leaseEnd(askedAt, this.ttl));
  }
}
