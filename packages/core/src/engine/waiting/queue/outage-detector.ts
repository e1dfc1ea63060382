import type { LockRequest } from "../../../api/lock-request.js";
import { outageError, type Silence, wholeWaitOf } from "../../../api/timeout-error.js";
import { removeItem } from "../../../collections/remove-item.js";
import { monotonicNow } from "../../../time/clock.js";
import { DeadlineTimer } from "../../../time/deadline-timer.js";
import type { LatencyEstimate } from "../../../time/latency-estimate.js";
import { notePause } from "../../../time/pause.js";
import { afterPendingReplies } from "../../../time/with-deadline.js";
import type { KeyAdmission } from "./key-admission.js";
import { QueuedClaim } from "./queued-claim.js";
import type { Waiter } from "../waiter.js";
import type { WaiterGroup } from "./waiter-group.js";

const never = Number.POSITIVE_INFINITY;
/**
 * Limits how many groups, and how many claims per group, are sampled for outstanding replies. Thousands of calls may
 * time out together, and each of them runs this scan.
 */
const maxSamples = 100;
/** A longer silence can count as an outage, however long the wait was. */
const maxHiccupMs = 500;

/** A busy server is often a little late, which does not explain why a much longer wait has failed. */
export function isReplyOverdue(latency: LatencyEstimate, request: LockRequest, silentMs: number): boolean {
  const isNegligible = latency.isKnown && silentMs < Math.min(wholeWaitOf(request) / 10, maxHiccupMs);
  return !isNegligible && latency.isOverdue(silentMs);
}

/**
 * Detects a backend outage for one key. It tracks how long the backend has gone without a successful reply, and fails
 * each waiter whose `backendTimeout` passes during that time. All times are on the monotonic clock.
 */
export class OutageDetector {
  readonly #key: string;
  readonly #latency: LatencyEstimate;
  readonly #groups: ReadonlyMap<string, WaiterGroup>;
  readonly #keyAdmission: KeyAdmission;
  /** The claims that are waiting for a reply, oldest first. If a claim's session ends, its group replaces it. */
  readonly #outstanding: (QueuedClaim | WaiterGroup)[] = [];
  /** The most recent error. It is cleared when no reply is outstanding any more. */
  #lastFailure: unknown;
  #timer: DeadlineTimer | undefined;
  /** When the timer fires. No waiter can be overdue before then. */
  #dueAt = never;
  /** The shortest `backendTimeout` of any waiter so far. */
  #minTimeoutMs = never;

  constructor(
    key: string,
    latency: LatencyEstimate,
    groups: ReadonlyMap<string, WaiterGroup>,
    keyAdmission: KeyAdmission,
  ) {
    this.#key = key;
    this.#latency = latency;
    this.#groups = groups;
    this.#keyAdmission = keyAdmission;
  }

  /** The start of the oldest request without a reply, or `undefined` if no reply is outstanding. */
  get #outageSince(): number | undefined {
    const [oldest] = this.#outstanding;
    if (oldest?.unansweredSince === undefined) return undefined;
    return oldest.unansweredSince + (oldest instanceof QueuedClaim ? this.#keyAdmission.excusedMs(oldest) : 0);
  }

  /** Records that the claim sends a request at `now`. */
  recordRequest(claim: QueuedClaim, now: number): void {
    const isFirst = this.#outstanding.length === 0;
    this.#add(claim, now);
    // A single outstanding request needs no timer here, because it fails at its own deadline.
    if (!isFirst && this.#dueAt === never) this.failOverdue();
  }

  recordFailure(requester: QueuedClaim | WaiterGroup, error: unknown): void {
    this.#add(requester, monotonicNow());
    this.#lastFailure = error;
  }

  /**
   * Moves a claim's outstanding request to its group, so that the outage keeps counting while the claim is replaced.
   */
  transferToGroup(claim: QueuedClaim, group: WaiterGroup): void {
    if (claim.unansweredSince === undefined || group.unansweredSince !== undefined) return;
    group.unansweredSince = claim.unansweredSince;
    claim.unansweredSince = undefined;
    this.#outstanding[this.#outstanding.indexOf(claim)] = group;
  }

  /** Clears the record of a claim or group, because it got a reply or will not retry. */
  clear(requester: QueuedClaim | WaiterGroup): void {
    if (requester.unansweredSince === undefined) return;
    requester.unansweredSince = undefined;
    removeItem(this.#outstanding, requester);
    if (this.#outstanding.length > 0) return;
    this.#lastFailure = undefined;
    this.#timer?.clear();
    this.#dueAt = never;
  }

  /** Ensures that the group's oldest waiter fails once it has gone `backendTimeout` without a reply. */
  watch(group: WaiterGroup): void {
    const since = this.#outageSince;
    this.#minTimeoutMs = Math.min(this.#minTimeoutMs, group.request.backendTimeout);
    // If no timer is running, the other groups are not being watched either, and one of them may be due sooner.
    if (since !== undefined && this.#dueAt === never) this.#scheduleCheck(since + this.#minTimeoutMs);
    else this.#scheduleCheckForOldest(group);
  }

  /** Fails every waiter whose `backendTimeout` has passed without a reply. */
  failOverdue(): void {
    const since = this.#outageSince;
    if (since === undefined) return;
    // There may be thousands of groups and as many requests, so only scan the groups when a waiter can be overdue.
    const earliest = this.#dueAt === never ? since + this.#minTimeoutMs : this.#dueAt;
    if (monotonicNow() < earliest) return this.#scheduleCheck(earliest);
    this.#dueAt = never;
    for (const group of this.#groups.values()) {
      const { waitersByAge, request } = group;
      // Failing a waiter removes it from the array.
      for (let first = waitersByAge[0]; first !== undefined; first = waitersByAge[0]) {
        const dueAt = Math.max(since, first.since) + request.backendTimeout;
        if (monotonicNow() < dueAt) break;
        first.fail(notePause(outageError(this.#key, request.backendTimeout, this.#lastFailure), dueAt));
      }
      this.#scheduleCheckForOldest(group);
    }
  }

  /** Returns how long a waiter that has timed out was waiting for a reply, if it was. */
  silenceFor(waiter: Waiter): Silence | undefined {
    const [oldest] = this.#outstanding;
    const retryAt = oldest !== undefined && "tracked" in oldest ? oldest.tracked.claim.retryAt : undefined;
    const requestedAt = Math.max(this.#outageSince ?? never, retryAt ?? Number.NEGATIVE_INFINITY);
    const silentSince = Math.min(requestedAt, this.#oldestTurnRequestAt());
    const outageMs = waiter.deadline - Math.max(silentSince, waiter.since);
    // Either no reply is outstanding, or this process was slow and only sent the request after the waiter's deadline.
    if (!(outageMs > 0)) return undefined;
    const isOverdue = isReplyOverdue(this.#latency, waiter.request, outageMs);
    return { durationMs: outageMs, isOverdue, failure: this.#lastFailure, noEffect: false };
  }

  #add(requester: QueuedClaim | WaiterGroup, now: number): void {
    if (requester.unansweredSince !== undefined) return;
    requester.unansweredSince = now;
    this.#outstanding.push(requester);
  }

  #scheduleCheckForOldest({ waitersByAge: [first], request }: WaiterGroup): void {
    const since = this.#outageSince;
    if (since !== undefined && first !== undefined) {
      this.#scheduleCheck(Math.max(since, first.since) + request.backendTimeout);
    }
  }

  #scheduleCheck(dueAt: number): void {
    if (dueAt >= this.#dueAt) return;
    this.#dueAt = dueAt;
    this.#timer ??= new DeadlineTimer(() => afterPendingReplies(this.#dueAt, () => this.failOverdue()), {
      background: false,
    });
    this.#timer.set(dueAt);
  }

  /**
   * Returns the start of the oldest request that a claim's `waitTurn` has outstanding, or `Infinity` if none has one.
   */
  #oldestTurnRequestAt(): number {
    let since = never;
    let sampledGroups = 0;
    for (const { claims } of this.#groups.values()) {
      for (const { tracked } of claims.slice(0, maxSamples)) {
        since = Math.min(since, tracked.claim.silentSince ?? never);
      }
      if (claims.length > 0) sampledGroups += 1;
      if (sampledGroups === maxSamples) break;
    }
    return since;
  }
}
