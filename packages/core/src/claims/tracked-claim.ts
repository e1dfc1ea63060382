import { shortestTtl } from "../contract/check.js";
import { type Claim, isLease } from "../contract/claim.js";
import type { FencingToken } from "../contract/fencing-token.js";
import { hadNoEffect, isLockError, isRetryable, LockBackendError, LockLostError } from "../errors/errors.js";
import { masked } from "../errors/masked.js";
import { backoff } from "../time/backoff.js";
import { monotonicNow } from "../time/clock.js";
import type { TimerOptions } from "../time/deadline-timer.js";
import { delay } from "../time/delay.js";
import { Instant } from "../time/instant.js";
import { LatencyEstimate } from "../time/latency-estimate.js";
import { silenceError, withDeadline } from "../time/with-deadline.js";
import { certainUntil, isFresh } from "./lease-validity.js";
import { UnansweredAttempts } from "./unanswered-attempts.js";

/** The lock options that affect requests to the backend. Durations are in milliseconds. */
export interface ClaimTerms {
  readonly key: string;
  readonly ttl: number;
  /** The timeout for one request. */
  readonly backendTimeout: number;
  /** 0 for a non-blocking attempt, which never joins a queue. */
  readonly waitTimeout?: number | undefined;
}

/** The result of a successful attempt. Times are on the monotonic clock. */
export interface Grant {
  readonly token: FencingToken;
  /** The moment just before the request was sent. The lease counts from here. */
  readonly asked: Instant;
  /** Another attempt by this claim, whose outcome is unknown, may still take effect until this time. */
  readonly doubtfulUntil: number;
  /** When the hold begins, if that is later than `asked`, as it is after a hand-off within this process. */
  readonly since?: number | undefined;
}

/** An attempt that was sent before its claim was wrapped in a `TrackedClaim`. */
export interface SentAttempt {
  readonly claim: Claim;
  readonly answer: Promise<FencingToken | undefined>;
  readonly asked: Instant;
  /** The monotonic time after which the attempt must not take effect. */
  readonly deadline: number;
  /** Set once the reply has granted the lock. */
  token: FencingToken | undefined;
}

const inForeground = { background: false };
const inBackground = { background: true };

/**
 * Wraps a claim to put a deadline on every request and to make its release reliable. It retries a release that fails.
 * It also remembers attempts whose outcome is unknown, and releases again in case one of them takes effect late.
 *
 * All deadlines and other times are on the monotonic clock.
 */
export class TrackedClaim {
  readonly claim: Claim;
  /** The error of the last release request, or `undefined` if none was sent or the last one succeeded. */
  releaseFailure: unknown;
  readonly #terms: ClaimTerms;
  readonly #latency: LatencyEstimate;
  readonly #attempts = new UnansweredAttempts();
  #wasGranted = false;
  #givenUp = false;

  /** The round-trip time of each reply is recorded in `latency`. */
  constructor(claim: Claim, terms: ClaimTerms, latency: LatencyEstimate = new LatencyEstimate()) {
    this.claim = claim;
    this.#terms = terms;
    this.#latency = latency;
  }

  /**
   * True if, after `expire`, the claim still needs a release once its lease has run out. The adapter may keep state for
   * a claim that joined a queue, and a lease whose new expiry was not confirmed may last too long.
   */
  get needsLateRelease(): boolean {
    return this.#terms.waitTimeout !== 0 || this.releaseFailure !== undefined;
  }

  /**
   * Resolves with a grant, or with `undefined` if the lock is not free. Rejects with the provider's error, or with
   * `LockBackendError` if there is no reply by `deadline`.
   */
  tryAcquire(deadline: number): Promise<Grant | undefined> {
    return this.#attempt(() => this.claim.tryAcquire(deadline), deadline);
  }

  /** Takes over an attempt that was already sent, and treats it as if `tryAcquire` had sent it. */
  follow({ answer, deadline, asked }: SentAttempt): Promise<Grant | undefined> {
    return this.#attempt(() => answer, deadline, asked);
  }

  /** Tracks one attempt. `call` sends the request that acquires the lock for this claim. */
  #attempt(
    call: () => Promise<FencingToken | undefined>,
    deadline: number,
    asked = new Instant(),
  ): Promise<Grant | undefined> {
    this.#attempts.begin(asked.at, deadline);
    const late = () => silenceError(this.#terms.key, asked.at);
    return withDeadline(call, deadline, late, inForeground, {
      answered: (token): Grant | undefined => {
        this.#attempts.end(deadline);
        this.#latency.answered(monotonicNow() - asked.at);
        this.#wasGranted ||= token !== undefined;
        return token === undefined ? undefined : { token, asked, doubtfulUntil: this.#attempts.doubtfulUntil };
      },
      failed: (error) => {
        if (hadNoEffect(error)) this.#attempts.end(deadline);
      },
    });
  }

  /**
   * Like `tryAcquire`, but sends a second attempt to restart the lease if the reply was so slow that less than half of
   * the ttl remains. That can happen when a connection had to be opened first. The caller must still call
   * `checkCertain`.
   */
  tryAcquireAfresh(deadline: number): Promise<Grant | undefined> {
    const { ttl } = this.#terms;
    return this.tryAcquire(deadline).then((first) => {
      if (first === undefined || this.#givenUp) return first;
      if (!isFresh(this.claim, first.asked, ttl)) return this.#startAnew(first, deadline);
      // A session can stay valid however slow the reply was. But without `autoRenew`, core ends a hold one ttl after it
      // begins, so let it begin now.
      const isLate = !isLease(this.claim) && monotonicNow() - first.asked.at > ttl / 2;
      return isLate ? { ...first, since: monotonicNow() } : first;
    });
  }

  async #startAnew(first: Grant, deadline: number): Promise<Grant | undefined> {
    const now = monotonicNow();
    try {
      // Time out slightly early, so that there is still time to fall back to the first grant.
      return await this.tryAcquire(now + (deadline - now) * 0.9);
    } catch (error) {
      if (certainUntil(this.claim, first.asked, this.#terms.ttl) <= monotonicNow()) throw error;
      return { ...first, doubtfulUntil: this.#attempts.doubtfulUntil };
    }
  }

  /** Throws `LockBackendError` if the grant arrived so late that the lock may already have expired. */
  checkCertain({ asked }: Grant): void {
    const { key, ttl } = this.#terms;
    if (certainUntil(this.claim, asked, ttl) > monotonicNow()) return;
    const message = `the reply that granted "${key}" came too late: its lease of ${ttl} ms or its session had expired. Use a longer ttl if the backend is often this slow.`;
    throw new LockBackendError(message, { key, retryable: true });
  }

  /**
   * Releases the claim, retrying until `until`. Resolves with `undefined` if the backend confirmed the release, and
   * otherwise with the error. Never rejects.
   *
   * Cleanup continues in the background until no attempt can take effect any more, and then `onDone` is called.
   */
  release(until: number, options: TimerOptions, done: () => void): Promise<unknown> {
    return this.#complete(this.#repeat(until, options), done);
  }

  /**
   * Like `release`, but the same request also acquires the lock for `next` if that claim is first in the queue.
   * `confirmed` is the result of the release, and `reply` is the result of the attempt for `next`.
   */
  passOn(
    next: TrackedClaim,
    until: number,
    done: () => void,
  ): { readonly confirmed: Promise<unknown>; readonly answer: Promise<Grant | undefined> } {
    const deadline = this.#answerDeadline(monotonicNow(), until);
    const answer = next.#attempt(async () => this.claim.handOver?.(next.claim, deadline), deadline);
    const confirmed = answer.then(
      () => undefined,
      () => this.#repeat(until, inForeground),
    );
    return { answer, confirmed: this.#complete(confirmed, done) };
  }

  /**
   * Like `release`, but leaves the lease on the backend until `end`. If one of the `pendingRenewals` may still change
   * that expiry, it is set again afterwards.
   */
  expire(end: number, until: number, unanswered: readonly Promise<unknown>[], done: () => void): Promise<unknown> {
    const now = monotonicNow();
    const deadline = now + this.#terms.ttl;
    for (const call of unanswered) {
      this.#attempts.begin(now, deadline);
      void call.then(() => this.#attempts.end(deadline));
    }
    return this.#complete(this.#repeat(until, inForeground, end), done, end);
  }

  /**
   * Resolves with the result of the first round of retries. Continues the cleanup in the background if necessary, and
   * then calls `onDone`.
   */
  #complete(firstTries: Promise<unknown>, done: () => void, end?: number): Promise<unknown> {
    this.#givenUp = true;
    return firstTries.then((failure) => {
      if (failure === undefined && this.#attempts.size === 0) done();
      else void this.#undo(failure, end).then(done);
      return failure;
    });
  }

  /**
   * Releases the claim or, if `end` is given, makes its lease expire then. Retries with backoff until `until`. Resolves
   * with `undefined` once the backend confirms, and otherwise with the last error.
   */
  #repeat(until: number, options: TimerOptions, end?: number, failures = 0): Promise<unknown> {
    const askedAt = monotonicNow();
    const step = () => (end === undefined ? this.claim.release() : this.#leaveUntil(end));
    const late = () => silenceError(this.#terms.key, askedAt);
    return withDeadline(step, this.#answerDeadline(askedAt, until), late, options).then(
      () => {
        this.releaseFailure = undefined;
        // A claim that never held the lock may release without a request, which would distort the latency estimate.
        if (this.#wasGranted) this.#latency.answered(monotonicNow() - askedAt);
      },
      async (error: unknown) => {
        this.releaseFailure = error;
        const wait = backoff(failures);
        // Resolve with a masked copy, because some thrown values throw again when a promise is resolved with them.
        if (isHopeless(error) || monotonicNow() + wait >= until) return masked(error) ?? late();
        await delay(wait, options);
        return this.#repeat(until, options, end, failures + 1);
      },
    );
  }

  /** Returns the deadline for a single request sent at `now`, when all retries must finish by `until`. */
  #answerDeadline(now: number, until: number): number {
    return Math.min(now + this.#terms.backendTimeout, Math.max(until, now + 1));
  }

  async #undo(failure: unknown, end?: number): Promise<void> {
    const repeat = () => this.#repeat(monotonicNow() + this.#terms.ttl, inBackground, end);
    if (isHopeless(failure)) return;
    if (failure !== undefined) await repeat();
    if (this.#attempts.size === 0) return;
    // An unanswered attempt may have taken effect after the release, so release again. That is unnecessary if all
    // attempts were answered, because a released claim undoes late grants itself. After `expire`, the claim is not
    // released, so the expiry is always set again.
    const wereAllAnswered = await this.#attempts.over();
    if (!wereAllAnswered || end !== undefined) await repeat();
  }

  async #leaveUntil(end: number): Promise<void> {
    const left = Math.ceil(end - monotonicNow());
    if (left <= 0) return this.claim.release();
    const isHeld = await this.claim.renew?.(Math.max(left, shortestTtl));
    if (isHeld) return;
    throw new LockLostError(this.#terms.key, "was ended by the backend");
  }
}

/** True if the provider reports that a retry is pointless. A raw driver error carries no such information. */
function isHopeless(error: unknown): boolean {
  return isLockError(error) && !isRetryable(error);
}
