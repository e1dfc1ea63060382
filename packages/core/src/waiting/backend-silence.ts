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
/** The number of groups with claims, and of claims in each, that tell whether the backend is silent. Thousands of calls may time out, and each of them asks. */
const mostWitnesses = 100;

/** Knows since when the backend owes an answer about a key, and ends the waits whose `backendTimeout` passes without one. */
export class BackendSilence {
  readonly #key: string;
  readonly #latency: LatencyEstimate;
  readonly #groups: ReadonlyMap<string, WaiterGroup>;
  /** The claims without an answer, and the groups whose claim was lost without one. Who waits longest comes first. */
  readonly #open: (QueuedClaim | WaiterGroup)[] = [];
  #failure: unknown;
  #timer: DeadlineTimer | undefined;
  /** Monotonic ms for which the timer is set: no wait is overdue before it. */
  #due = never;
  /** The shortest `backendTimeout` of all that ever waited. */
  #shortestTimeout = never;

  constructor(key: string, latency: LatencyEstimate, groups: ReadonlyMap<string, WaiterGroup>) {
    this.#key = key;
    this.#latency = latency;
    this.#groups = groups;
  }

  /** Monotonic ms; `undefined`: every question has an answer. */
  get #since(): number | undefined {
    return this.#open[0]?.unansweredSince;
  }

  /** The claim asks a question at `now` (monotonic ms). */
  asked(claim: QueuedClaim, now: number): void {
    const isFirst = this.#open.length === 0;
    this.#add(claim, now);
    // The first question has a deadline of its own, after which it fails.
    if (!isFirst && this.#due === never) this.failOverdue();
  }

  failed(asker: QueuedClaim | WaiterGroup, error: unknown): void {
    this.#add(asker, monotonicNow());
    this.#failure = error;
  }

  /** The group goes on asking in the place of a claim that has no answer yet. */
  takeOver(claim: QueuedClaim, group: WaiterGroup): void {
    if (claim.unansweredSince === undefined || group.unansweredSince !== undefined) return;
    group.unansweredSince = claim.unansweredSince;
    claim.unansweredSince = undefined;
    this.#open[this.#open.indexOf(claim)] = group;
  }

  /** The asker has an answer, or will not ask again. */
  answered(asker: QueuedClaim | WaiterGroup): void {
    if (asker.unansweredSince === undefined) return;
    asker.unansweredSince = undefined;
    removeItem(this.#open, asker);
    if (this.#open.length > 0) return;
    this.#failure = undefined;
    this.#timer?.clear();
    this.#due = never;
  }

  /** Sees to it that the oldest waiter of the group fails when it has waited for `backendTimeout` without an answer. */
  watch(group: WaiterGroup): void {
    const since = this.#since;
    this.#shortestTimeout = Math.min(this.#shortestTimeout, group.request.backendTimeout);
    // Without a timer the other groups are not watched yet, and one of them may be due before this one.
    if (since !== undefined && this.#due === never) this.#lookAt(since + this.#shortestTimeout);
    else this.#lookAtOldest(group);
  }

  /** Ends every wait whose `backendTimeout` has passed without an answer. */
  failOverdue(): void {
    const since = this.#since;
    if (since === undefined) return;
    // There may be thousands of groups, and as many questions: the groups are looked at only when a wait can be overdue.
    const earliest = this.#due === never ? since + this.#shortestTimeout : this.#due;
    if (monotonicNow() < earliest) return this.#lookAt(earliest);
    this.#due = never;
    for (const group of this.#groups.values()) {
      const { waiters, request } = group;
      // The oldest comes first; whoever fails has left.
      for (let first = waiters[0]; first !== undefined; first = waiters[0]) {
        if (monotonicNow() < Math.max(since, first.since) + request.backendTimeout) break;
        first.fail(this.#error(request.backendTimeout));
      }
      this.#lookAtOldest(group);
    }
  }

  /**
   * Returns the error for a call that has waited in vain, if the backend is to blame. A question that has not waited
   * longer than usual for its answer is no failure.
   */
  explain(waiter: Waiter): LockBackendError | undefined {
    const length = waiter.deadline - Math.max(this.#since ?? this.#turnsSilentSince(), waiter.since);
    // Nothing is open, or it was asked after the end, because this process was slow to ask.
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

  /** Since when (monotonic ms) a claim that waits for its turn has had no answer to a question; `Infinity`: none. */
  #turnsSilentSince(): number {
    let since = never;
    let witnesses = 0;
    for (const { claims } of this.#groups.values()) {
      for (const { tracked } of claims.slice(0, mostWitnesses)) {
        since = Math.min(since, tracked.claim.silentSince ?? never);
      }
      if (claims.length > 0 && ++witnesses === mostWitnesses) break;
    }
    return since;
  }

  /** Makes the error for a silence of `length` ms. */
  #error(length: number): LockBackendError {
    const why = this.#failure === undefined ? "" : `: ${asLockError(this.#failure, this.#key).message}`;
    const message = `the backend gave no answer about "${this.#key}" for ${Math.round(length)} ms${why}`;
    return new LockBackendError(message, { key: this.#key, cause: this.#failure, retryable: true });
  }
}
