import type { Claim } from "../contract/claim.js";
import { monotonicNow } from "../time/clock.js";
import { driftMargin } from "../time/drift-margin.js";
import { Instant } from "../time/instant.js";

/**
 * ms after which a request that was never answered is taken for lost on its way: no adapter keeps a silent connection
 * that long.
 */
const longestDoubt = 10_000;

/** The entry of one `Renewal`. */
export interface LeaseRestart {
  readonly asked: Instant;
  /** ms that were asked for. */
  readonly ttl: number;
  /**
   * ms that the lease certainly lasts if the request takes effect: the shortest ttl of all requests that are on their
   * way with it.
   */
  readonly provenTtl: number;
}

/**
 * Returns the monotonic ms up to which a claim is certainly held, after a success of the request that was sent at
 * `asked`.
 */
export function certainUntil(claim: Claim, asked: Instant, ttl: number): number {
  if (asked.suspendedSince || claim.lost?.aborted) return Number.NEGATIVE_INFINITY;
  return "certainUntil" in claim ? claim.certainUntil() : leaseEnd(asked.at, claim.ttl ?? ttl);
}

/**
 * Returns the monotonic ms up to which a lease certainly lasts that was asked for at `askedAt`: its end, less what the
 * two clocks may drift apart meanwhile.
 */
export function leaseEnd(askedAt: number, ttl: number): number {
  return askedAt + ttl - driftMargin(ttl);
}

/** True if a hold is certain now, and for at least half of its ttl more. */
export function isFresh(claim: Claim, asked: Instant, ttl: number): boolean {
  return certainUntil(claim, asked, ttl) - monotonicNow() >= (claim.ttl ?? ttl) / 2;
}

/**
 * Computes the time up to which a lease is certain, from all requests and acknowledgements, in whatever order the
 * answers come.
 *
 * An acknowledgement proves the lease from the time at which its request was sent. When several requests are on their
 * way together, nobody knows which one the server sees last. So each of them proves no more than the shortest of them
 * leaves. A `Renewal` makes the calls from `sending` on.
 */
export class LeaseValidity {
  /** The newest request that was acknowledged. */
  #asked: Instant;
  #end: number;
  /** Requests without an answer, each with the monotonic ms up to which its answer will prove the lease. */
  #openRequests: Map<LeaseRestart, number> | undefined;
  /**
   * Requests that may still take effect, but can prove nothing any more: their ttl, and until when (monotonic ms) they
   * count.
   */
  #doubtfulRequests: Map<number, number> | undefined;

  /**
   * For a lease that was started by the request at `asked`. Other attempts to start it may take effect until
   * `doubtfulUntil` (monotonic ms).
   */
  constructor(asked: Instant, ttl: number, doubtfulUntil: number = Number.NEGATIVE_INFINITY) {
    this.#asked = asked;
    this.#end = leaseEnd(asked.at, ttl);
    if (doubtfulUntil > asked.at) this.#doubts.set(ttl, doubtfulUntil);
  }

  // Most leases are over before they are renewed: the maps are made for the first renewal.
  get #open(): Map<LeaseRestart, number> {
    return (this.#openRequests ??= new Map());
  }

  get #doubts(): Map<number, number> {
    return (this.#doubtfulRequests ??= new Map());
  }

  /** Monotonic ms up to which the lease is certain. */
  get end(): number {
    return this.#end;
  }

  /** True if the machine was suspended since the newest acknowledged request: then `end` proves nothing. */
  get suspended(): boolean {
    return this.#asked.suspendedSince;
  }

  /** The newest acknowledged request, unless a request without an answer may still change the lease. */
  get settledBy(): Instant | undefined {
    return this.#isSettled ? this.#asked : undefined;
  }

  get #isSettled(): boolean {
    return !this.#openRequests?.size && !this.#doubtfulRequests?.size;
  }

  /**
   * Notes a request that is about to be sent. Call it before the send: from then on a shorter lease may be in force,
   * whatever was proven before.
   */
  sending(ttl: number): LeaseRestart {
    const asked = new Instant();
    const latest = leaseEnd(asked.at, ttl);
    const restart: LeaseRestart = {
      asked,
      ttl,
      provenTtl: this.#isSettled ? ttl : this.#limitOthers(asked.at, ttl, latest),
    };
    this.#end = Math.min(this.#end, latest);
    this.#open.set(restart, leaseEnd(asked.at, restart.provenTtl));
    return restart;
  }

  /** Notes that the server confirmed the request. Returns true unless a newer request was confirmed before it. */
  confirmed(restart: LeaseRestart): boolean {
    this.#end = Math.max(this.#end, this.#open.get(restart) ?? this.#end);
    this.#open.delete(restart);
    if (restart.asked.at < this.#asked.at) return false;
    this.#asked = restart.asked;
    return true;
  }

  /** Notes that there will be no answer: the request may take effect or not. */
  unanswered(restart: LeaseRestart): void {
    if (!this.#open.delete(restart)) return;
    const { asked, ttl } = restart;
    const until = asked.at + Math.max(ttl, longestDoubt);
    this.#doubts.set(ttl, Math.max(this.#doubts.get(ttl) ?? until, until));
  }

  /** Notes that the request certainly had no effect, and will have none. */
  hadNoEffect(restart: LeaseRestart): void {
    this.#open.delete(restart);
  }

  /** None of the other requests proves more than `latest` (monotonic ms) any more. Returns the shortest ttl of all of them. */
  #limitOthers(now: number, ttl: number, latest: number): number {
    this.#review(now);
    for (const [other, end] of this.#open) this.#open.set(other, Math.min(end, latest));
    return Math.min(ttl, ...this.#doubts.keys(), ...[...this.#open.keys()].map((other) => other.ttl));
  }

  /** Keeps the maps small: a request whose answer could prove nothing more becomes a doubt, and a doubt ends. */
  #review(now: number): void {
    for (const [restart, end] of this.#open) if (end <= now) this.unanswered(restart);
    for (const [ttl, until] of this.#doubts) if (until <= now) this.#doubts.delete(ttl);
  }
}
