import type { Admission } from "../../admission/admission.js";
import type { Slot } from "../../admission/slot.js";
import type { Refusal, TryPlan } from "../../../api/try-plan.js";
import { timeoutError } from "../../../api/timeout-error.js";
import type { TrackedClaim } from "../../claims/tracked-claim.js";
import { asLockError, hadNoEffect, isRetryable } from "../../../errors/classify.js";
import { LockClosedError } from "../../../errors/errors.js";
import type { HoldRegistry } from "../../holds/hold-registry.js";
import { backoff, delay } from "../../../time/delay.js";
import { monotonicNow } from "../../../time/clock.js";
import { noReplyError, withDeadline } from "../../../time/with-deadline.js";
import { sendAttempt, serve } from "../attempt.js";
import { type PreparedTry, refuseTry } from "./try-once.js";
import { TryGate } from "./try-gate.js";
import type { Waiter } from "../waiter.js";

/** A connection that has been idle since the last tick may be dead, and must not use up the whole retry window. */
const firstAttemptMs = 5_000;
/** A request sent at the very end of the retry window still gets this long for its reply. */
const lastAttemptMs = 2_000;
/**
 * Long enough for other processes to clean up after their failed requests, because they back off for at most a second.
 */
const recheckMs = 2_000;

/**
 * A non-blocking attempt that follows a `TryPlan`. It retries a request with an unknown outcome on the same claim, so
 * that the backend recognizes a grant whose reply was lost. That grant would block a new claim, just as it blocks all
 * other processes.
 */
export class PlannedTry implements PreparedTry {
  readonly #holds: HoldRegistry;
  readonly #waiter: Waiter;
  readonly #plan: TryPlan;
  readonly #admission: Admission;
  readonly #gate: TryGate;
  #claim: TrackedClaim;
  /** The slot for the first request. The later ones follow its reply, so they come at the backend's own pace. */
  #slot: Slot | undefined;
  /** The error of the first request whose outcome is unknown. */
  #uncertainError: unknown;

  constructor(holds: HoldRegistry, waiter: Waiter, plan: TryPlan, admission: Admission) {
    this.#holds = holds;
    this.#waiter = waiter;
    this.#plan = plan;
    this.#admission = admission;
    this.#gate = new TryGate(holds, waiter.request);
    this.#claim = holds.claims.open(waiter.request, { join: false });
  }

  /** A job that asks later could find the lock free although another instance has already run this tick. */
  get deadline(): number {
    if (this.#plan.isUnscheduled) return Number.POSITIVE_INFINITY;
    const { retryUntil, recheckUntil, grantUntil = Number.POSITIVE_INFINITY } = this.#plan;
    const { since, request } = this.#waiter;
    return Math.min(Math.max(retryUntil, recheckUntil, since + request.backendTimeout), grantUntil);
  }

  /** Sends the first request. The result is delivered through the waiter. */
  start(slot: Slot): void {
    // The backlog would fail the call after `backendTimeout`, but a job outlasts an outage as long as its plan says.
    this.#waiter.backlogged?.leave();
    this.#slot = slot;
    void this.#run();
  }

  async #run(): Promise<void> {
    const [holds, waiter] = [this.#holds, this.#waiter];
    const { request } = waiter;
    waiter.setCallbacks(
      () => timeoutError(request, { holder: this.#claim.claim.holder ?? holds.ownerOf(request.key) }),
      (didAcquire) => {
        this.#gate.leave();
        if (!didAcquire) this.#abandon();
      },
    );
    try {
      const wasGranted = await this.#acquire();
      this.#gate.leave();
      if (!wasGranted) refuseTry(waiter, this.#uncertainError !== undefined);
    } catch (error) {
      waiter.fail(asLockError(error, request.key));
      if (this.#slot !== undefined) this.#admission.free(this.#slot);
    }
  }

  #takeSlot(): Slot | undefined {
    const slot = this.#slot;
    this.#slot = undefined;
    return slot;
  }

  /** Like the methods below, this resolves with true once the lock was granted and offered to the waiter. */
  async #acquire(): Promise<boolean> {
    const { gateUntil } = this.#plan;
    if (gateUntil !== undefined) {
      const hasEntered = await this.#enterGate(gateUntil);
      if (!hasEntered) return false;
    }
    const { provider, emitter } = this.#holds;
    const refusal: Refusal = {
      provider,
      key: this.#waiter.request.key,
      send: (request) => this.#send(request),
      mayBlockWinner: async () => {
        const { mayBlockWinner } = this.#claim.claim;
        return mayBlockWinner !== undefined && this.#send(mayBlockWinner);
      },
      warn: (notice) => emitter.warn(notice),
    };
    for (;;) {
      const wasGranted = (await this.#attemptUntilReply()) || (await this.#recheck());
      if (wasGranted) return true;
      const shouldRetry = await this.#plan.onRefusal(refusal);
      if (!shouldRetry) return false;
    }
  }

  async #enterGate(until: number): Promise<boolean> {
    for (let polls = 0; ; polls++) {
      const hasEntered = await this.#send(() => this.#gate.tryEnter(monotonicNow() + firstAttemptMs));
      if (hasEntered || monotonicNow() >= until) return hasEntered;
      await delay(backoff(polls, 250), { background: true });
    }
  }

  /**
   * In a quorum and in ZooKeeper's queue, leftovers from failed requests can block every process even though none holds
   * the lock. A process that had such a failure therefore keeps trying until the leftovers should be gone.
   */
  async #recheck(): Promise<boolean> {
    if (this.#uncertainError === undefined) return false;
    const until = Math.min(monotonicNow() + recheckMs, this.#plan.recheckUntil);
    for (let rechecks = 3; ; rechecks++) {
      await delay(Math.min(backoff(rechecks, 500), until - monotonicNow()), { background: true });
      if (monotonicNow() >= until) return false;
      const wasGranted = await this.#attemptUntilReply();
      if (wasGranted) return true;
    }
  }

  async #attemptUntilReply(): Promise<boolean> {
    const { retryUntil, grantUntil = Number.POSITIVE_INFINITY } = this.#plan;
    const { request } = this.#waiter;
    const since = monotonicNow();
    const giveUpAt = Math.max(retryUntil, since + request.backendTimeout) + lastAttemptMs;
    const hasTimeToRetry = since + firstAttemptMs < retryUntil;
    for (let failures = 0; ; failures++) {
      const limit = failures === 0 && hasTimeToRetry ? since + firstAttemptMs : giveUpAt;
      const deadline = Math.min(monotonicNow() + request.backendTimeout, limit, grantUntil);
      try {
        return await this.#attempt(deadline);
      } catch (error) {
        // In a migration, the request that failed may have followed one that acquired the first backend.
        const mayHoldPart = this.#claim.claim.mayBlockWinner !== undefined;
        if (!hadNoEffect(error) || (mayHoldPart && isRetryable(error))) this.#uncertainError ??= error;
        // No request has had any effect, so the caller can safely retry from scratch.
        if (this.#uncertainError === undefined) throw error;
        // However short the window is, a broken connection gets one retry, as it does in `tryOnce`.
        const until = failures === 0 ? Math.max(retryUntil, deadline) : retryUntil;
        const shouldRetry = await this.#backOff(error, failures, until);
        // A later `noEffect` error must not hide that an earlier request may have acquired the lock.
        if (!shouldRetry) throw hadNoEffect(error) ? this.#uncertainError : error;
      }
    }
  }

  async #attempt(deadline: number): Promise<boolean> {
    this.#checkWaiting();
    if (this.#claim.claim.lost?.aborted) {
      // The claim's session has ended, and any grant ended with it, so a new claim is safe.
      const next = this.#holds.claims.open(this.#waiter.request, { join: false });
      this.#abandon();
      this.#claim = next;
    }
    const grant = await sendAttempt(this.#claim, deadline, this.#admission, this.#takeSlot(), this.#waiter);
    if (grant === undefined) return false;
    serve(this.#holds, this.#claim, grant, [this.#waiter], () => this.#gate.leave());
    return true;
  }

  async #send<Reply>(call: () => Promise<Reply>): Promise<Reply> {
    const { key, backendTimeout } = this.#waiter.request;
    for (let failures = 0; ; failures++) {
      this.#checkWaiting();
      const sentAt = monotonicNow();
      const createTimeoutError = (): Error => noReplyError(key, sentAt);
      const reply = withDeadline(call, sentAt + backendTimeout, createTimeoutError, { background: true });
      const slot = this.#takeSlot();
      if (slot !== undefined) this.#admission.track(slot, reply, this.#waiter);
      try {
        return await reply;
      } catch (error) {
        const shouldRetry = await this.#backOff(error, failures, this.#plan.retryUntil);
        if (!shouldRetry) throw asLockError(error, key);
      }
    }
  }

  /** Resolves with true after the backoff delay, or immediately with false if the request must not be retried. */
  async #backOff(error: unknown, failures: number, until: number): Promise<boolean> {
    const leftMs = until - monotonicNow();
    if (!this.#waiter.isWaiting || !isRetryable(error) || leftMs <= 0) return false;
    this.#holds.claims.reportFailure(this.#waiter.request, error);
    await delay(Math.min(leftMs, backoff(failures)), { background: true });
    return true;
  }

  /** Stops the retry loops after `close`, because another request would reopen a connection. */
  #checkWaiting(): void {
    if (!this.#waiter.isWaiting) throw new LockClosedError(this.#waiter.request.key);
  }

  #abandon(): void {
    void this.#holds.releases.abandon(this.#claim, this.#waiter.request.backendTimeout);
  }
}
