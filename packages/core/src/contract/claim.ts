import type { FencingToken } from "./fencing-token.js";
import type { Signal } from "./signal.js";

/**
 * One attempt to get one lock, from the first request to the release: it waits, holds, or is over. A claim serves once.
 * These are the members that every claim has; `LeaseClaim` and `SessionClaim` add how it stays alive.
 *
 * Core chooses deadlines, repeats a release that fails, and releases once more after an attempt without an answer. The
 * claim settles by the deadline, leaves no hold after a late attempt, and lets no release overtake an attempt.
 * `ClaimSteps` does that for a claim that takes one step at a time.
 */
export interface BaseClaim {
  /**
   * ms that a dead holder keeps the lock, where the backend does not keep the requested ttl. Final once a token was
   * returned.
   */
  readonly ttl?: number | undefined;
  /**
   * Tries to take the lock. Resolves with a token when the claim holds it. The token proves that the hold existed at
   * the server during this call, and every lease in it starts again with the full ttl. A claim that held the lock
   * already gets the same token. Resolves with `undefined` when the lock is not free now. Rejects when the outcome is
   * unknown, unless the error says `noEffect`. Waiters go on after an error with `retryable: true`. Settles by
   * `deadline` (monotonic ms). After that, this attempt must not take effect any more; a hold
   * that the claim had before stays.
   *
   * `proposed`: a token that a quorum hopes to get from all its members. The backend may give it, if it is larger than
   * every token of the key before; later tokens are larger then. It may always give one of its own instead.
   */
  tryAcquire(deadline: number, proposed?: FencingToken): Promise<FencingToken | undefined>;
  /**
   * For a backend that takes proposals, whose tokens follow its clock: a token that this clock has certainly reached by
   * now. `undefined`: the clock is not known.
   */
  readonly tokenClock?: number | undefined;
  /** The `owner` of a holder, where the last refusal told it. */
  readonly holder?: string | undefined;
  /**
   * True once the claim has learned that its hold was revoked. It then lets `renew` resolve with false or aborts `lost`, but the hold stays at the
   * backend until `release`, or until it runs out.
   */
  readonly revoked?: boolean | undefined;
  /**
   * Resolves when another `tryAcquire` may succeed, also when that became true before the call. Also resolves when the
   * connection is lost: nobody would tell of a free lock any more, and waiters learn from `tryAcquire` what is wrong.
   * May resolve early; must resolve on abort. Leaves nothing running when it resolves. Without this method core asks again and again, with jitter.
   */
  readonly waitTurn?: ((signal: Signal) => Promise<void>) | undefined;
  /**
   * Monotonic ms since when a question of `waitTurn` has had no answer, although the backend answers such a question at
   * once; `undefined`: there is none.
   */
  readonly silentSince?: number | undefined;
  /**
   * Gives up the hold or the place in the queue. May be called at any time, also during another call: if that call
   * succeeds later, the release undoes it. Idempotent. Never harms the current holder.
   */
  release(): Promise<void>;
  /**
   * Gives up the hold as `release` does, and takes the lock for `next` in the same request if that claim is the next in
   * the queue. `next` is a claim of the same provider and key that waits, or is about to. Resolves with the token of
   * `next`, or with `undefined` when `next` does not hold the lock; the own hold has ended in both cases. Rejects when
   * the outcome is unknown: the caller releases this claim again, and `next` asks for itself. Settles by `deadline`
   * (monotonic ms).
   */
  readonly handOver?: ((next: Claim, deadline: number) => Promise<FencingToken | undefined>) | undefined;
  /**
   * Makes every later token of this key larger than `floor`. For a claim that holds the lock; resolves with false when
   * it does not.
   */
  readonly raise?: ((floor: FencingToken) => Promise<boolean>) | undefined;
  /** Turns an exclusive hold into a shared one in one step. Resolves with false when the hold is gone. */
  readonly downgrade?: (() => Promise<boolean>) | undefined;
  /**
   * Moves an exclusive lease between this claim and a ticket in one atomic step. A ticket holds the lock as a claim
   * does, but no process renews it. Only a backend with leases offers this, and only for a claim with `limit: 1`.
   *
   * - If the source holds the lock, the target holds it from now on, for exactly `ttl`, with a larger fencing token.
   * - If the target already holds it, as after a lost reply or in an extension, it keeps its token and owner, and its
   *   lease lasts for at least `ttl` from now.
   * - Otherwise nothing changes, also if the lock is free or the hold has expired or was revoked.
   *
   * Resolves with the target's token, or with `undefined` if nothing changed. The rules of `tryAcquire` about
   * `deadline`, errors and `release` apply.
   */
  readonly transfer?: ((transfer: Transfer, deadline: number) => Promise<FencingToken | undefined>) | undefined;
}

/** The source and the target of `Claim.transfer`. The id of a ticket is 32 random hexadecimal digits. */
export interface Transfer {
  /** The id of the ticket that is the source. If it is absent, the source is the claim itself. */
  readonly fromTicket?: string | undefined;
  /** The id of the ticket that is the target. If it is absent, the target is the claim itself. */
  readonly toTicket?: string | undefined;
  /** The label of the target. */
  readonly owner: string;
  /** The length of the target's lease, in milliseconds. */
  readonly ttl: number;
}

/**
 * A claim whose hold lives as long as its lease is renewed. One with `join: false` may be left to expire without a `release`,
 * so its provider must not keep it in memory until that call.
 */
export interface LeaseClaim extends BaseClaim {
  /** Restarts the lease at `ttl` ms. Resolves with false when the hold is certainly gone; rejects when nobody knows. */
  renew(ttl: number): Promise<boolean>;
  /** Aborts when the hold is certainly gone, where the backend tells. */
  readonly lost?: Signal | undefined;
}

/** A claim whose hold lives as long as its session or connection. */
export interface SessionClaim extends BaseClaim {
  /** Aborts when the hold is certainly gone. */
  readonly lost: Signal;
  /**
   * Returns the monotonic ms up to which the hold is certain. Counts from before the last acknowledged heartbeat was
   * sent.
   */
  certainUntil(): number;
  /** Sends a heartbeat, which moves `certainUntil`. Core calls it every third of the ttl. */
  readonly renew?: ((ttl: number) => Promise<boolean>) | undefined;
}

/** A claim of either kind. */
export type Claim = LeaseClaim | SessionClaim;

/** True if the hold ends by its time alone, and not with its process. */
export function isLease(claim: Claim): claim is LeaseClaim {
  return !("certainUntil" in claim);
}
