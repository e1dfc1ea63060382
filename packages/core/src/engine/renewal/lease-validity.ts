import type { Claim } from "../../contract/claim.js";
import { driftMargin, monotonicNow } from "../../time/clock.js";
import { Instant } from "../../time/instant.js";

/**
 * After a renewal without a reply, later renewals are assumed to give no longer a lease than it asked for, in case it
 * takes effect after them. This is the least time for which that is assumed. The request can arrive later still, even
 * on a closed connection, so safety rests on the rule of `LeaseClaim.renew`. This is only a second line of defence, for
 * adapters that do not follow that rule.
 */
const minCautionMs = 10_000;

/** The record that `LeaseValidity` keeps for one renewal request. */
export interface LeaseRestart {
  /** The moment just before the request was sent. */
  readonly asked: Instant;
  /** The requested ttl, in milliseconds. */
  readonly ttl: number;
  /**
   * The lease duration that a successful reply proves, in milliseconds. This is the shortest ttl among this request and
   * all requests that overlap it.
   */
  readonly provenTtl: number;
}

/**
 * Returns the monotonic time until which a claim certainly holds its lock, given that the request sent at `sent`
 * succeeded.
 */
export function certainUntil(claim: Claim, sent: Instant, ttl: number): number {
  if (sent.suspendedSince || claim.lost?.aborted) return Number.NEGATIVE_INFINITY;
  return "certainUntil" in claim ? claim.certainUntil() : leaseEnd(sent.at, claim.ttl ?? ttl);
}

/** Returns the monotonic time until which a lease requested at `sentAt` certainly lasts, allowing for clock drift. */
export function leaseEnd(sentAt: number, ttl: number): number {
  return sentAt + ttl - driftMargin(ttl);
}

/** True if the lock is certainly held for at least another half of its ttl. */
export function isFresh(claim: Claim, sent: Instant, ttl: number): boolean {
  return certainUntil(claim, sent, ttl) - monotonicNow() >= (claim.ttl ?? ttl) / 2;
}

/**
 * Computes how long a lease is certainly valid from the renewals that were sent and acknowledged. Replies may arrive in
 * any order.
 *
 * An acknowledgement proves a lease that starts when its request was sent. If several requests overlap, the client
 * cannot know which the server executes last, so none of them proves more than the shortest would leave. `Renewal`
 * reports each request to this class, starting with `sending`.
 */
export class LeaseValidity {
  /** When the newest acknowledged request was sent. */
  #lastAcknowledged: Instant;
  #end: number;
  /** Requests in flight, each mapped to the expiry that its reply will prove. */
  #inFlightMap: Map<LeaseRestart, number> | undefined;
  /**
   * Requests that can no longer prove anything but may still take effect. Maps each ttl to the time until which such a
   * request limits later ones.
   */
  #uncertainMap: Map<number, number> | undefined;
  #hasMissedReply = false;

  /**
   * `sent` is when the request that started the lease was sent. Earlier attempts to start it may still take effect
   * until `doubtfulUntil`. So may the unanswered renewals of `previous`, which is an earlier lease of the same claim.
   */
  constructor(sent: Instant, ttl: number, doubtfulUntil: number = Number.NEGATIVE_INFINITY, previous?: LeaseValidity) {
    this.#lastAcknowledged = sent;
    this.#end = leaseEnd(sent.at, ttl);
    if (previous !== undefined) {
      // The maps are shared, because those renewals report their outcomes to `previous`.
      this.#inFlightMap = previous.#inFlight;
      this.#uncertainMap = previous.#uncertain;
    }
    if (doubtfulUntil > sent.at) this.#stayCautious(ttl, doubtfulUntil);
  }

  // The maps are created lazily, because most leases are released before their first renewal.
  get #inFlight(): Map<LeaseRestart, number> {
    this.#inFlightMap ??= new Map();
    return this.#inFlightMap;
  }

  get #uncertain(): Map<number, number> {
    this.#uncertainMap ??= new Map();
    return this.#uncertainMap;
  }

  /** The monotonic time until which the lease is certainly valid. */
  get end(): number {
    return this.#end;
  }

  /** True if the machine has been suspended since the newest acknowledged request, which makes `end` meaningless. */
  get suspended(): boolean {
    return this.#lastAcknowledged.suspendedSince;
  }

  /**
   * When the newest acknowledged request was sent, or `undefined` if a request with an unknown outcome may still change
   * the lease.
   */
  get settledBy(): Instant | undefined {
    return this.#isSettled ? this.#lastAcknowledged : undefined;
  }

  /** True if every renewal has had its reply, so that none can still arrive. */
  get hasAllReplies(): boolean {
    return this.#isSettled && !this.#hasMissedReply;
  }

  get #isSettled(): boolean {
    return !this.#inFlightMap?.size && !this.#uncertainMap?.size;
  }

  /**
   * Records a renewal. Call this before you send it: once it is sent, a shorter ttl may take effect regardless of what
   * earlier replies proved.
   */
  sending(ttl: number): LeaseRestart {
    const asked = new Instant();
    const maxEnd = leaseEnd(asked.at, ttl);
    const restart: LeaseRestart = {
      asked,
      ttl,
      provenTtl: this.#isSettled ? ttl : this.#capInFlight(asked.at, ttl, maxEnd),
    };
    this.#end = Math.min(this.#end, maxEnd);
    this.#inFlight.set(restart, leaseEnd(asked.at, restart.provenTtl));
    return restart;
  }

  /** Records that the server confirmed the request. Returns false if a newer request was confirmed first. */
  confirmed(restart: LeaseRestart): boolean {
    this.#end = Math.max(this.#end, this.#inFlight.get(restart) ?? this.#end);
    this.#inFlight.delete(restart);
    if (restart.asked.at < this.#lastAcknowledged.at) return false;
    this.#lastAcknowledged = restart.asked;
    return true;
  }

  /** Records that no reply will arrive, so the outcome of the request is unknown. */
  unanswered(restart: LeaseRestart): void {
    if (!this.#inFlight.has(restart)) return;
    this.#inFlight.delete(restart);
    this.#hasMissedReply = true;
    const { asked, ttl } = restart;
    this.#stayCautious(ttl, asked.at + Math.max(ttl, minCautionMs));
  }

  #stayCautious(ttl: number, until: number): void {
    this.#uncertain.set(ttl, Math.max(this.#uncertain.get(ttl) ?? until, until));
  }

  /** Records that the request proves nothing, and will have no effect from now on. */
  hadNoEffect(restart: LeaseRestart): void {
    this.#inFlight.delete(restart);
  }

  /**
   * Caps the expiry that the other in-flight requests can prove at `maxEnd`. Returns the shortest ttl among the new
   * request and all requests that may still take effect.
   */
  #capInFlight(now: number, ttl: number, maxEnd: number): number {
    this.#prune(now);
    for (const [request, end] of this.#inFlight) this.#inFlight.set(request, Math.min(end, maxEnd));
    return Math.min(ttl, ...this.#uncertain.keys(), ...[...this.#inFlight.keys()].map((request) => request.ttl));
  }

  /**
   * Keeps the maps small. A request whose reply could no longer prove anything becomes uncertain, and an uncertain
   * request is dropped once its time of caution is over.
   */
  #prune(now: number): void {
    for (const [restart, end] of this.#inFlight) {
      if (end <= now) this.unanswered(restart);
    }
    for (const [ttl, until] of this.#uncertain) {
      if (until <= now) this.#uncertain.delete(ttl);
    }
  }
}
