import { hadNoEffect } from "../../errors/classify.js";
import { LockBackendError } from "../../errors/errors.js";
import { driftMargin, monotonicNow } from "../../time/clock.js";
import { delay } from "../../time/delay.js";
import { PlainSignal } from "../../time/plain-signal.js";
import { type Gap, LeaseEnds } from "./lease-ends.js";

/** What the server has to check, so that a renewal is harmless whenever it arrives. Times are monotonic. */
export interface RenewalGuards {
  /** If false, the request must leave a lease alone that already lasts longer than requested. */
  readonly mayShorten: boolean;
  /** The request must have no effect after this time. */
  readonly deadline: number;
  /** The request must leave a lease alone that ends before this time, because a later call has shortened it. */
  readonly heldUntil: number;
  /** The request should also leave a lease alone that ends within this span, because a later call has set that end. */
  readonly gap: Gap;
}

/** The result of one renewal request. See `RenewalSender.send`. */
export type RenewalOutcome = boolean | "longer" | "skipped";

/** How an adapter renews a lease. */
export interface RenewalSender {
  /** The ttl with which the claim acquires the lock. */
  readonly firstTtl: number;
  /** Returns how long a request may take to reach the server. */
  timeoutMs(mayShorten: boolean): number;
  /**
   * Sends one request, and resolves as `LeaseClaim.renew` does. If a guard stopped the request, it resolves with
   * `"longer"` for a lease that lasts longer than requested, and otherwise with `"skipped"`. It must not repeat a
   * request that got no reply, because the first copy could then shorten the lease after the call has resolved.
   */
  send(guards: RenewalGuards): Promise<RenewalOutcome>;
}

/** A request that may still shorten the lease. */
interface Shortening {
  readonly ttl: number;
  readonly effectiveUntil: number;
  readonly answered: PlainSignal;
}

/** Allows for an error in the estimate of the server's clock. */
const clockUncertaintyMs = 250;
/** Limits how long a longer renewal has to wait for a shorter one that got no reply. */
const maxShorteningTimeoutMs = 10_000;
/** A guard also stops a timely request if the server's clock was adjusted. The reply corrects the next request. */
const maxRequests = 3;

/** Keeps the renewals of one claim from undoing each other, in whatever order the server receives them. */
export class RenewalOrder {
  readonly #shortenings = new Set<Shortening>();
  readonly #ends: LeaseEnds;
  /** The longest ttl that may be in effect. */
  #maxTtl: number;
  /** The ttl of the latest call. A call with another ttl is superseded, and sends nothing more. */
  #latestTtl: number;
  #heldUntil: number;

  /** The lease began between `attemptedAt` and `grantedAt`. */
  constructor(attemptedAt: number, grantedAt: number, ttl: number) {
    this.#ends = new LeaseEnds(grantedAt + ttl);
    this.#maxTtl = ttl;
    this.#latestTtl = ttl;
    this.#heldUntil = attemptedAt + ttl - driftMargin(ttl);
  }

  async renew(ttl: number, sender: RenewalSender): Promise<boolean> {
    this.#latestTtl = ttl;
    let isLonger = false;
    for (let requests = 0; requests < maxRequests; requests++) {
      // A reply would prove nothing while a shorter renewal can still overwrite this one.
      for (const shortening of this.#shortenings) {
        const waitMs = shortening.effectiveUntil - monotonicNow();
        if (waitMs <= 0) {
          this.#shortenings.delete(shortening);
        } else if (shortening.ttl < ttl && ttl === this.#latestTtl) {
          await delay(waitMs, { background: true, signal: shortening.answered.signal });
        }
      }
      if (ttl !== this.#latestTtl) break;

      const sentAt = monotonicNow();
      const endsAt = sentAt + ttl - driftMargin(ttl);
      const mayShorten: boolean = isLonger || ttl < this.#maxTtl;
      const deadline = sentAt + Math.min(sender.timeoutMs(mayShorten), mayShorten ? maxShorteningTimeoutMs : Infinity);
      this.#maxTtl = Math.max(this.#maxTtl, ttl);
      this.#heldUntil = Math.min(this.#heldUntil, endsAt);
      const lease = { ttl, earliestEnd: endsAt, latestEnd: deadline + ttl };
      const { from, to } = this.#ends.add(lease);
      // A repeat has no gap, so that a wrong idea of the lease or the server's clock costs one request and not the hold.
      const gap: Gap = { from: requests === 0 ? from + clockUncertaintyMs : to, to };
      const guards: RenewalGuards = { mayShorten, deadline, heldUntil: this.#heldUntil, gap };
      const outcome: RenewalOutcome = await (mayShorten ? this.#shorten(ttl, guards, sender) : sender.send(guards));

      const isLatest = ttl === this.#latestTtl;
      if (outcome === true && isLatest) {
        this.#ends.confirm(lease, monotonicNow());
        this.#maxTtl = ttl;
        this.#heldUntil = Math.max(this.#heldUntil, endsAt);
      }
      if (typeof outcome === "boolean") return outcome;
      if (!isLatest || (mayShorten && monotonicNow() >= deadline)) break;
      // No later call explains the refusal, so what this process knew about the lease is out of date.
      this.#heldUntil = sentAt;
      isLonger ||= outcome === "longer";
    }
    const message = "The renewal reached the backend too late, or another one overtook it. Try again.";
    throw new LockBackendError(message, { retryable: true, noEffect: true });
  }

  async #shorten(ttl: number, guards: RenewalGuards, sender: RenewalSender): Promise<RenewalOutcome> {
    const shortening = { ttl, effectiveUntil: guards.deadline + clockUncertaintyMs, answered: new PlainSignal() };
    const forget = (): void => {
      this.#shortenings.delete(shortening);
      shortening.answered.abort("answered");
    };
    this.#shortenings.add(shortening);
    try {
      const outcome = await sender.send(guards);
      forget();
      return outcome;
    } catch (error) {
      if (hadNoEffect(error)) forget();
      throw error;
    }
  }
}
