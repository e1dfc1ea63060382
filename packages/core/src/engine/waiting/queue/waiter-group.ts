import type { LockRequest } from "../../../api/lock-request.js";
import { insertInOrder } from "../../../collections/insert-in-order.js";
import { removeItem } from "../../../collections/remove-item.js";
import { backoff } from "../../../time/delay.js";
import { monotonicNow } from "../../../time/clock.js";
import { DeadlineTimer } from "../../../time/deadline-timer.js";
import type { QueuedClaim } from "./queued-claim.js";
import type { Waiter } from "../waiter.js";

/** Returns a string that is equal for calls that can use the same claims. */
export function groupKeyOf(request: LockRequest): string {
  const { mode, limit, ttl, owner, backendTimeout, alive, localHandoffs, internal } = request;
  // The permits of one call join the backend's queue together. A smaller limit between them would make it start again.
  const isCollecting = limit > 1 && internal.priority === "started";
  return `${mode} ${limit} ${isCollecting} ${ttl} ${backendTimeout} ${alive} ${localHandoffs} ${owner}`;
}

/**
 * A FIFO queue of this process's waiters for one key whose options are compatible. The waiters share claims: the group
 * has at most as many claims at the backend as can hold the lock at the same time. When a waiter gives up, the next
 * waiter inherits its claim, and with it the position in the backend's queue.
 */
export class WaiterGroup {
  /** The request of the group's first call, from which its claims are created. */
  readonly request: LockRequest;
  /** The `groupKeyOf` value that all requests in the group share. */
  readonly groupKey: string;
  /** Sorted by `order`, in which they get the lock. */
  readonly waiters: Waiter[] = [];
  /** The same waiters, oldest first. The later key of a set joins last, but may be served first. */
  readonly waitersByAge: Waiter[] = [];
  /** In the order in which they joined the backend's queue. */
  readonly claims: QueuedClaim[] = [];
  /** The number of claims that can hold the lock at the same time. */
  readonly maxClaims: number;
  /** Set when a claim's session ends: the monotonic time since which the group has had no reply. */
  unansweredSince: number | undefined;
  /** The number of consecutive session losses, which determines the backoff. */
  sessionLosses = 0;
  #lastDeadline = 0;
  /** True if the last attempt found the lock held, so a call that joins now will have to wait. */
  #wasRefused = false;
  /** The `id` of the last waiter for which `contended` was emitted. */
  #lastReportedId = -1;
  /** Set after a session loss. No claim is opened until it fires. */
  #backoffTimer: DeadlineTimer | undefined;

  constructor(request: LockRequest, groupKey: string) {
    this.request = request;
    this.groupKey = groupKey;
    this.maxClaims = request.mode === "shared" ? Number.POSITIVE_INFINITY : request.limit;
  }

  /** The latest deadline of any waiter that has ever joined the group. */
  get lastDeadline(): number {
    return this.#lastDeadline;
  }

  /** True if one of the claims has sent a request. They are admitted in order, so the first one tells. */
  get hasAttempted(): boolean {
    return this.claims[0]?.tracked.hasAttempted === true;
  }

  /** True if the group may open another claim. */
  get canOpenClaim(): boolean {
    return this.claims.length < this.maxClaims && this.#backoffTimer === undefined;
  }

  /** True if the waiter is still waiting and all of the group's claims are needed for earlier waiters. */
  lacksClaimFor({ isWaiting, order }: Waiter): boolean {
    return isWaiting && (this.waiters[this.claims.length]?.order ?? Number.POSITIVE_INFINITY) <= order;
  }

  join(waiter: Waiter): void {
    insertInOrder(this.waiters, waiter);
    this.waitersByAge.push(waiter);
    this.#lastDeadline = Math.max(this.#lastDeadline, waiter.deadline);
    if (this.#wasRefused) waiter.reportContended();
  }

  leave(waiter: Waiter): void {
    removeItem(this.waiters, waiter);
    removeItem(this.waitersByAge, waiter);
    if (this.waiters.length === 0) this.#backoffTimer?.clear();
    // The next waiter may have inherited a claim.
    this.waiters[this.claims.length - 1]?.keepPlace();
  }

  addClaim(claim: QueuedClaim): void {
    this.waiters[this.claims.length]?.keepPlace();
    this.claims.push(claim);
    claim.lastWaiterId = this.waitersByAge.at(-1)?.id ?? 0;
  }

  removeClaim(claim: QueuedClaim): void {
    removeItem(this.claims, claim);
    if (this.claims.length === 0) this.#wasRefused = false;
  }

  /** Emits `contended` once for each waiter. */
  reportContended(): void {
    if (this.#wasRefused) return;
    this.#wasRefused = true;
    // Skip the waiters that were already reported. Otherwise every acquisition would iterate over thousands of them.
    const lastReportedIndex = this.waitersByAge.findLastIndex(({ id }) => id <= this.#lastReportedId);
    for (const waiter of this.waitersByAge.slice(lastReportedIndex + 1)) waiter.reportContended();
    this.#lastReportedId = this.waitersByAge.at(-1)?.id ?? this.#lastReportedId;
  }

  failAll(error: unknown): void {
    for (const waiter of this.waiters.slice()) waiter.fail(error);
  }

  /** After a session loss, opens no claims for a backoff delay, and then calls `resume`. */
  backOff(resume: () => void): void {
    // Several claims may have shared the session, so the group may be backing off already.
    if (this.waiters.length === 0 || this.#backoffTimer !== undefined) return;
    const end = (): void => {
      this.#backoffTimer = undefined;
      resume();
    };
    this.#backoffTimer = new DeadlineTimer(end, { background: false });
    this.#backoffTimer.set(monotonicNow() + backoff(this.sessionLosses));
    this.sessionLosses += 1;
  }
}
