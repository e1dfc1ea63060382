import type { Emitter } from "../api/emitter.js";
import type { LockRequest } from "../api/lock-request.js";
import { removeItem } from "../collections/remove-item.js";
import { backoff } from "../time/backoff.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import type { QueuedClaim } from "./queued-claim.js";
import type { Waiter } from "./waiter.js";

/** Returns the same text for calls that may use the same claims. */
export function termsOf({ mode, limit, ttl, owner, backendTimeout, alive, localHandoffs }: LockRequest): string {
  return `${mode} ${limit} ${ttl} ${backendTimeout} ${alive} ${localHandoffs} ${owner}`;
}

/**
 * The waiters of this process for one key that differ in their deadlines and signals only, first come first served. At
 * most as many claims wait at the backend for them as can hold the lock together. When a waiter gives up, the next one
 * inherits the place of its claim.
 */
export class WaiterGroup {
  /** One of the calls. */
  readonly request: LockRequest;
  /** What `termsOf` says of every request here. */
  readonly terms: string;
  /** Who waits longest comes first. */
  readonly waiters: Waiter[] = [];
  /** In the order of their places. */
  readonly claims: QueuedClaim[] = [];
  /** The number of claims that can hold the lock together. */
  readonly width: number;
  /** The latest deadline (monotonic ms) of all that ever waited here. */
  lastDeadline = 0;
  /** Monotonic ms since when sessions of claims ended without an answer in between. */
  unansweredSince: number | undefined;
  /** The number of sessions in a row that ended. */
  losses = 0;
  /** True if the last answer was "not free": a call that joins now has to wait. */
  #refused = false;
  /** The order of the last waiter that was told that the lock is not free. */
  #lastTold = -1;
  /** Set after the loss of a session: no claim is opened before it fires. */
  #pause: DeadlineTimer | undefined;

  constructor(request: LockRequest, terms: string) {
    this.request = request;
    this.terms = terms;
    this.width = request.mode === "shared" ? Number.POSITIVE_INFINITY : request.limit;
  }

  /** True if another claim may wait for the group. */
  get mayOpen(): boolean {
    return this.claims.length < this.width && this.#pause === undefined;
  }

  /** True if the waiter is here, and there are too few claims to serve it. */
  lacksClaimFor({ waiting, order }: Waiter): boolean {
    return waiting && (this.waiters[this.claims.length]?.order ?? Number.POSITIVE_INFINITY) <= order;
  }

  join(waiter: Waiter, emitter: Emitter): void {
    this.waiters.push(waiter);
    this.lastDeadline = Math.max(this.lastDeadline, waiter.deadline);
    if (this.#refused) waiter.reportContended(emitter);
  }

  leave(waiter: Waiter): void {
    removeItem(this.waiters, waiter);
    if (this.waiters.length === 0) this.#pause?.clear();
  }

  removeClaim(claim: QueuedClaim): void {
    removeItem(this.claims, claim);
    if (this.claims.length === 0) this.#refused = false;
  }

  /** Reports for each waiter, once, that the lock is not free. */
  reportContended(emitter: Emitter): void {
    if (this.#refused) return;
    this.#refused = true;
    // Most have been told before: a thousand waiters must not be looked at for each lock that one of them gets.
    const told = this.waiters.findLastIndex(({ order }) => order <= this.#lastTold);
    for (const waiter of this.waiters.slice(told + 1)) waiter.reportContended(emitter);
    this.#lastTold = this.waiters.at(-1)?.order ?? this.#lastTold;
  }

  /** Ends all waits with an error. */
  failAll(error: unknown): void {
    for (const waiter of this.waiters.slice()) waiter.fail(error);
  }

  /** Lets no claim be opened for a while, because a session has ended. Then calls `resume`. */
  pause(resume: () => void): void {
    // Several claims may have had the same session.
    if (this.waiters.length === 0 || this.#pause !== undefined) return;
    const end = (): void => {
      this.#pause = undefined;
      resume();
    };
    this.#pause = new DeadlineTimer(end, { background: false });
    this.#pause.set(monotonicNow() + backoff(this.losses++));
  }
}
