import { type Claim, isLease } from "../contract/claim.js";
import type { Signal } from "../contract/signal.js";
import { LockLostError } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import type { Instant } from "../time/instant.js";
import { isFresh, leaseEnd, LeaseValidity } from "./lease-validity.js";
import { type LeaseTerms, RequestedLease } from "./requested-lease.js";

/** The request that got a hold. */
export interface HoldStart {
  /** The time before it was sent: the hold is certain from here on. */
  readonly asked: Instant;
  /** Monotonic ms until which an earlier attempt of this claim may still take effect; default: none can. */
  readonly doubtfulUntil?: number | undefined;
  /** Monotonic ms from which the limits of the request count; default: `asked`. */
  readonly since?: number | undefined;
}

/**
 * Knows at every instant whether a hold certainly exists, by the clock of this process alone. Counts from before the last
 * acknowledged request was sent.
 */
export abstract class HoldValidity {
  protected readonly key: string;
  protected readonly claim: Claim;
  protected readonly lease: LeaseValidity;
  protected readonly requested: RequestedLease;
  /** Why the last renewal failed. */
  protected failure: unknown;
  #aborter: AbortController | undefined;
  #end: LockLostError | "given up" | undefined;

  constructor(claim: Claim, { asked, doubtfulUntil, since = asked.at }: HoldStart, terms: LeaseTerms) {
    this.key = terms.key;
    this.claim = claim;
    this.requested = new RequestedLease(terms, since);
    this.lease = new LeaseValidity(asked, claim.ttl ?? terms.ttl, doubtfulUntil);
  }

  /** ms that a dead holder keeps the lock. */
  get ttl(): number {
    return this.claim.ttl ?? this.requested.ttl;
  }

  /** Aborts when the hold may have ended; never when it was given up. */
  get signal(): Signal {
    // Made when first asked for: most sections are over long before anything could be lost.
    this.#aborter ??= new AbortController();
    if (this.#end instanceof LockLostError && !this.#aborter.signal.aborted) this.#aborter.abort(this.#end);
    return this.#aborter.signal;
  }

  /** Monotonic ms up to which the hold is certain, as far as is known now. */
  get deadline(): number {
    const end = "certainUntil" in this.claim ? this.claim.certainUntil() : this.lease.end;
    return Math.min(end, this.requested.end);
  }

  /** True if the hold is a lease: it ends by its time, also without its process. */
  get leased(): boolean {
    return isLease(this.claim);
  }

  /** True if the hold is over at this instant: given up, or lost. */
  get ended(): boolean {
    return this.loss() !== undefined || this.#end !== undefined;
  }

  /** Returns the loss if the hold is not certain at this instant. Exact, because it compares clocks. */
  loss(): LockLostError | undefined {
    if (this.#end === undefined) {
      if (this.lease.suspended) this.lose("may have ended while the machine slept");
      else if (monotonicNow() < this.deadline) return undefined;
      // A claim that is made of several may stop being certain before it tells.
      else if (this.claim.revoked) this.loseByForce();
      else this.lose(`was not renewed in time${this.#ttlHint}`, this.failure);
    }
    return this.#end instanceof LockLostError ? this.#end : undefined;
  }

  /** Throws `LockLostError` unless the hold is certain for `margin` ms more. */
  throwIfLost(margin = 0): void {
    const loss = this.loss();
    if (loss !== undefined) throw loss;
    if (this.#end !== undefined) throw new LockLostError(this.key, "was given up");
    const remaining = this.deadline - monotonicNow();
    if (remaining < margin) {
      throw new LockLostError(this.key, `is certain for ${Math.floor(remaining)} ms more, ${margin} were asked for`);
    }
  }

  /**
   * Returns the start of another hold on the same claim, by a caller who asked for `ttl` too. Returns `undefined` if the
   * lease has another ttl, is half over, or may still be changed by a request without an answer; also if a shorter one may
   * be in force, because several requests were on their way together.
   */
  startFor(ttl: number): HoldStart | undefined {
    const asked = this.lease.settledBy;
    if (asked === undefined || this.requested.ttl !== ttl || this.lease.end < leaseEnd(asked.at, this.ttl)) {
      return undefined;
    }
    return isFresh(this.claim, asked, ttl) ? { asked, since: monotonicNow() } : undefined;
  }

  /** Stops renewing. From here on the end of the hold is no loss. The caller releases the claim. */
  giveUp(): void {
    this.#end ??= "given up";
    this.stopTimers();
  }

  /** Ends the hold as lost, for a reason of core's own. */
  lose(why: string, cause?: unknown): void {
    if (this.#end === undefined) this.#endAsLost(new LockLostError(this.key, why, { cause }));
  }

  /** Ends the hold as lost, because it was revoked. */
  loseByForce(): void {
    if (this.#end === undefined) {
      this.#endAsLost(new LockLostError(this.key, "was released by force", { revoked: true }));
    }
  }

  /** Ends the hold as lost, because its claim says so. */
  protected loseAtBackend(cause?: unknown): void {
    if (this.claim.revoked) this.loseByForce();
    else this.lose("was ended by the backend", cause);
  }

  #endAsLost(reason: LockLostError): void {
    this.#end = reason;
    this.stopTimers();
    this.#aborter?.abort(reason);
    this.reportLoss(reason);
  }

  protected abstract stopTimers(): void;

  /** Called once, after `signal` aborted. */
  protected abstract reportLoss(reason: LockLostError): void;

  /** Some users give a ttl in seconds, where ms are meant. */
  get #ttlHint(): string {
    return this.ttl < 1_000 ? `: its ttl is ${this.ttl} milliseconds` : "";
  }
}
