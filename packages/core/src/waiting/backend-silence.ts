import { removeItem } from "../collections/remove-item.js";
import { asLockError, LockBackendError } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import type { LatencyEstimate } from "../time/latency-estimate.js";
import { afterAnswers } from "../time/with-deadline.js";
import type { QueuedClaim } from "./queued-claim.js";
import type { Waiter } from "./waiter.js";
import type { WaiterGroup } from "./waiter-group.js";

const never = Number.POSITIVE_INFINITY;
/**
 * Limits how many groups, and how many claims per group, are sampled for outstanding replies. Thousands of calls may
 * time out together, and each of them runs this scan.
 */
const mostWitnesses = 100;

/**
 * Detects a backend outage for one key. It tracks how long the backend has gone without a successful reply, and fails
 * each waiter whose `backendTimeout` passes during that time. All times are on the monotonic clock.
 */
export class BackendSilence {
  readonly #key: string;
  readonly #latency: LatencyEstimate;
  readonly #groups: ReadonlyMap<string, WaiterGroup>;
  /** The claims that are waiting for a reply, oldest first. A group stands in for a claim whose session ended first. */
  readonly #open: (QueuedClaim | WaiterGroup)[] = [];
  /** The most recent error since the backend was last up to date with its replies. */
  #failure: unknown;
  #timer: DeadlineTimer | undefined;
  /** When the timer fires. No waiter can be overdue before then. */
  #due = never;
  /** The shortest `backendTimeout` of any waiter so far. */
  #shortestTimeout = never;

  constructor(key: string, latency: LatencyEstimate, groups: ReadonlyMap<string, WaiterGroup>) {
    this.#key = key;
    this.#latency = latency;
    this.#groups = groups;
  }

  /** The start of the oldest request without a reply, or `undefined` if no reply is outstanding. */
  get #since(): number | undefined {
    return this.#open[0]?.unansweredSince;
  }

  /** Records that the claim sends a request at `now`. */
  asked(claim: QueuedClaim, now: number): void {
    const isFirst = this.#open.length === 0;
    this.#add(claim, now);
    // A single outstanding request needs no timer here, because it fails at its own deadline.
    if (!isFirst && this.#due === never) this.failOverdue();
  }

  failed(asker: QueuedClaim | WaiterGroup, error: unknown): void {
    this.#add(asker, monotonicNow());
    this.#failure = error;
  }

  /**
   * Moves a claim's outstanding request to its group, so that the outage keeps counting while the claim is replaced.
   */
  takeOver(claim: QueuedClaim, group: WaiterGroup): void {
    if (claim.unansweredSince === undefined || group.unansweredSince !== undefined) return;
    group.unansweredSince = claim.unansweredSince;
    claim.unansweredSince = undefined;
    this.#open[this.#open.indexOf(claim)] = group;
  }

  /** Clears the record of a claim or group, because it got a reply or will not retry. */
  answered(asker: QueuedClaim | WaiterGroup): void {
    if (asker.unansweredSince === undefined) return;
    asker.unansweredSince = undefined;
    removeItem(this.#open, asker);
    if (this.#open.length > 0) return;
    this.#failure = undefined;
    this.#timer?.clear();
    this.#due = never;
  }

  /** Ensures that the group's oldest waiter fails once it has gone `backendTimeout` without a reply. */
  watch(group: WaiterGroup): void {
    const since = this.#since;
    this.#shortestTimeout = Math.min(this.#shortestTimeout, group.request.backendTimeout);
    // If no timer is running, the other groups are not being watched either, and one of them may be due sooner.
    if (since !== undefined && this.#due === never) this.#lookAt(since + this.#shortestTimeout);
    else this.#lookAtOldest(group);
  }

  /** Fails every waiter whose `backendTimeout` has passed without a reply. */
  failOverdue(): void {
    const since = this.#since;
    if (since === undefined) return;
    // There may be thousands of groups and as many requests, so only scan the groups when a waiter can be overdue.
    const earliest = this.#due === never ? since + this.#shortestTimeout : this.#due;
    if (monotonicNow() < earliest) return this.#lookAt(earliest);
    this.#due = never;
    for (const group of this.#groups.values()) {
      const { waiters, request } = group;
      // Waiters are ordered oldest first, and failing a waiter removes it from the array.
      for (let first = waiters[0]; first !== undefined; first = waiters[0]) {
        if (monotonicNow() < Math.max(since, first.since) + request.backendTimeout) break;
        first.fail(this.#error(request.backendTimeout));
      }
      this.#lookAtOldest(group);
    }
  }

  /**
   * Returns the error for a waiter that timed out, if the backend was at fault. Returns `undefined` if it was not; a
   * request that has been pending for no longer than usual does not count as a failure.
   */
  explain(waiter: Waiter): LockBackendError | undefined {
    const length = waiter.deadline - Math.max(this.#since ?? this.#turnsSilentSince(), waiter.since);
    // Either no reply is outstanding, or this process was slow and only sent the request after the waiter's deadline.
    if (!(length > 0)) return undefined;
    return this.#failure !== undefined || this.#latency.isOverdue(length) ? this.#error(length) : undefined;
  }

  #add(asker: QueuedClaim | WaiterGroup, now: number): void {
    if (asker.unansweredSince !== undefined) return;
    asker.unansweredSince = now;
    this.#open.push(asker);
  }

  #lookAtOldest({ waiters: [first], request }: WaiterGroup): void {
    const since = this.#since;
    if (since !== undefined && first !== undefined) this.#lookAt(Math.max(since, first.since) + request.backendTimeout);
  }

  #lookAt(due: number): void {
    if (due >= this.#due) return;
    this.#due = due;
    this.#timer ??= new DeadlineTimer(() => afterAnswers(this.#due, () => this.failOverdue()), { background: false });
    this.#timer.set(due);
  }

  /**
   * Returns the start of the oldest request that a claim's `waitTurn` has outstanding, or `Infinity` if none has one.
   */
  #turnsSilentSince(): number {
    let since = never;
    let witnesses = 0;
    for (const { claims } of this.#groups.values()) {
      for (const { tracked } of claims.slice(0, mostWitnesses)) {
        since = Math.min(since, tracked.claim.silentSince ?? never);
      }
      if (claims.length > 0) witnesses += 1;
      if (witnesses === mostWitnesses) break;
    }
    return since;
  }

  #error(length: number): LockBackendError {
    const durationMs = Math.round(length);
    const message =
      this.#failure === undefined
        ? `Cannot acquire "${this.#key}": the backend did not answer for ${durationMs} ms. Check the server and the network.`
        : `Cannot acquire "${this.#key}" after trying for ${durationMs} ms: ${asLockError(this.#failure, this.#key).message}`;
    return new LockBackendError(message, { key: this.#key, cause: this.#failure, retryable: true });
  }
}
