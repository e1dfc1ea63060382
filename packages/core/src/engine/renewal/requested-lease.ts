import type { InternalOptions, SetProgress } from "../../api/internal-options.js";
import { monotonicNow } from "../../time/clock.js";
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
  /** The timeout for one renewal, in milliseconds. Default: 10,000. */
  readonly backendTimeout?: number | undefined;
}

/** Completes the message of the `LockLostError` for a hold that `maxHold` has ended. */
export function maxHoldReason(maxHoldMs: number): string {
  return `ended because it was held for longer than its maxHold of ${maxHoldMs} ms`;
}

/**
 * Enforces the caller's `ttl`, `autoRenew` and `maxHold`. Core ends the hold at `end` even if the backend would keep it
 * longer. All times are on the monotonic clock.
 */
export class RequestedLease {
  readonly autoRenew: boolean;
  /** The most recently requested ttl, in milliseconds. The backend may apply a different one. */
  ttl: number;
  /** When `ttl` was requested. */
  ttlSince: number;
  readonly maxHoldMs: number;
  readonly #acquiredAt: number;
  readonly #set: SetProgress | undefined;
  #renewedAt: number;
  #renewedTtlMs: number;

  constructor(options: LeaseOptions & { readonly internal?: InternalOptions }, sentAt: number) {
    const { ttl, autoRenew = true, maxHold = Number.POSITIVE_INFINITY, internal } = options;
    this.autoRenew = autoRenew;
    this.ttl = ttl;
    this.ttlSince = sentAt;
    this.maxHoldMs = maxHold;
    this.#acquiredAt = sentAt;
    this.#set = internal?.set;
    this.#renewedAt = sentAt;
    this.#renewedTtlMs = ttl;
  }

  /** Automatic renewal stops at this time. For a lock of a set, `maxHold` counts from when the set is complete. */
  get renewUntil(): number {
    if (this.#set === undefined) return this.#acquiredAt + this.maxHoldMs;
    return (this.#set.completedAt ?? Number.POSITIVE_INFINITY) + this.maxHoldMs;
  }

  /** When core ends the hold. */
  get end(): number {
    if (!this.autoRenew) return leaseEnd(this.#renewedAt, this.#renewedTtlMs);
    if (this.#set === undefined || this.#set.completedAt !== undefined) {
      return Math.max(this.renewUntil, this.#renewedAt) + this.#renewedTtlMs;
    }
    // The set is still incomplete. In `acquireAll`, `maxHold` also limits how long this key stays locked while the call
    // waits for a later key. A set whose locks all have the same key has no such limit. Its end moves with the clock
    // instead of being infinite, so that the expiry timer fires and checks again.
    const since = this.#set.keys === undefined ? monotonicNow() : this.#acquiredAt;
    return since + this.maxHoldMs + this.#renewedTtlMs;
  }

  get isOverMaxHold(): boolean {
    return this.autoRenew && monotonicNow() >= Math.min(this.renewUntil, this.end);
  }

  /** Records the ttl of an `extend` request that was sent at `sentAt`. */
  setTtl(ttl: number, sentAt: number): void {
    this.ttl = ttl;
    this.ttlSince = sentAt;
  }

  /** Moves `end` after the renewal that was sent at `sentAt` has succeeded. */
  restart(sentAt: number): void {
    this.#renewedAt = sentAt;
    this.#renewedTtlMs = this.ttl;
  }
}
