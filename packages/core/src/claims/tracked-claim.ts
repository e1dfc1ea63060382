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

/** The part of a request that calls to the backend depend on. */
export interface ClaimTerms {
  readonly key: string;
  /** ms */
  readonly ttl: number;
  /** ms that one call to the backend may take. */
  readonly backendTimeout: number;
  /** 0 for a single try, which never joins a queue. */
  readonly waitTimeout?: number | undefined;
}

/** A successful attempt to acquire. */
export interface Grant {
  readonly token: FencingToken;
  /** The time before the request was sent: the lease counts from here. */
  readonly asked: Instant;
  /** Monotonic ms until which another attempt of the claim, of unknown outcome, may still take effect. */
  readonly doubtfulUntil: number;
  /** Monotonic ms at which the hold begins; default: `asked`. Another hold of this process had the claim before. */
  readonly since?: number | undefined;
}

/** An attempt that was sent before its claim was tracked. */
export interface SentAttempt {
  readonly claim: Claim;
  readonly answer: Promise<FencingToken | undefined>;
  readonly asked: Instant;
  /** Monotonic ms. */
  readonly deadline: number;
  /** Set when the answer has granted the lock. */
  token: FencingToken | undefined;
}

const inForeground = { background: false };
const inBackground = { background: true };

/**
 * A claim whose calls have deadlines. It knows its attempts whose outcome is still unknown, and ends the claim at the
 * backend for certain: also when calls fail, and when such an attempt takes effect later.
 */
export class TrackedClaim {
  readonly claim: Claim;
  /** Why the backend has not confirmed yet that the claim is gone; `undefined`: nobody knows. */
  releaseFailure: unknown;
  readonly #terms: ClaimTerms;
  readonly #latency: LatencyEstimate;
  readonly #attempts = new UnansweredAttempts();
  #wasGranted = false;
  #givenUp = false;

  /** `latency` learns from the answers. */
  constructor(claim: Claim, terms: ClaimTerms, latency: LatencyEstimate = new LatencyEstimate()) {
    this.claim = claim;
    this.#terms = terms;
    this.#latency = latency;
  }

  /**
   * After `expire`: true if the claim has to be released when its lease is over. The adapter may keep state for a claim that
   * waited, and a lease whose end was not confirmed may last too long.
   */
  get needsLateRelease(): boolean {
    return this.#terms.waitTimeout !== 0 || this.releaseFailure !== undefined;
  }

  /**
   * Resolves with a grant, or with `undefined` when the lock is not free. Rejects with the provider's error, or with
   * `LockBackendError` when the provider is silent until `deadline` (monotonic ms).
   */
  tryAcquire(deadline: number): Promise<Grant | undefined> {
    return this.#attempt(() => this.claim.tryAcquire(deadline), deadline);
  }

  /** Settles as `tryAcquire` would have, and undoes the attempt in the same way. */
  follow({ answer, deadline, asked }: SentAttempt): Promise<Grant | undefined> {
    return this.#attempt(() => answer, deadline, asked);
  }

  /** `call` takes the lock for this claim, if it is free. */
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
   * Acquires as `tryAcquire` does, and once more when the answer comes so late that less than half of the ttl is left,
   * for example because a connection had to be made first: the second attempt starts the lease anew. The caller still
   * has to call `checkCertain`.
   */
  tryAcquireAfresh(deadline: number): Promise<Grant | undefined> {
    const { ttl } = this.#terms;
    return this.tryAcquire(deadline).then((first) => {
      if (first === undefined || this.#givenUp) return first;
      if (!isFresh(this.claim, first.asked, ttl)) return this.#startAnew(first, deadline);
      // A session may be certain however late its answer is, but core ends a hold without renewal a ttl after its beginning.
      const isLate = !isLease(this.claim) && monotonicNow() - first.asked.at > ttl / 2;
      return isLate ? { ...first, since: monotonicNow() } : first;
    });
  }

  async #startAnew(first: Grant, deadline: number): Promise<Grant | undefined> {
    const now = monotonicNow();
    try {
      // With a little time to spare, in which the first grant can still be handed over.
      return await this.tryAcquire(now + (deadline - now) * 0.9);
    } catch (error) {
      if (certainUntil(this.claim, first.asked, this.#terms.ttl) <= monotonicNow()) throw error;
      return { ...first, doubtfulUntil: this.#attempts.doubtfulUntil };
    }
  }

  /** Throws `LockBackendError` for a grant whose hold may have ended by now: it proves nothing any more. */
  checkCertain({ asked }: Grant): void {
    const { key, ttl } = this.#terms;
    if (certainUntil(this.claim, asked, ttl) > monotonicNow()) return;
    const message = `the answer about "${key}" came too late: its lease of ${ttl} ms or its session was over`;
    throw new LockBackendError(message, { key, retryable: true });
  }

  /**
   * Gives the claim up. Tries until `until` (monotonic ms), and then in the background until no attempt can take effect
   * any more; then calls `done`. Resolves with `undefined` when the backend confirmed it, else with the error that
   * prevented it. Never rejects.
   */
  release(until: number, options: TimerOptions, done: () => void): Promise<unknown> {
    return this.#complete(this.#repeat(until, options), done);
  }

  /**
   * Gives the claim up as `release` does, and takes the lock for `next` in the same request if it is the next in the
   * queue. `answer` is that to an attempt of `next`.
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
   * Gives the claim up as `release` does, but leaves the lease of its hold at the backend until `end` (monotonic ms).
   * One of the `unanswered` calls may still move that end: then it is set again.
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

  /** Resolves with the outcome of the first tries. Goes on until no attempt can take effect any more, and calls `done` then. */
  #complete(firstTries: Promise<unknown>, done: () => void, end?: number): Promise<unknown> {
    this.#givenUp = true;
    return firstTries.then((failure) => {
      if (failure === undefined && this.#attempts.size === 0) done();
      else void this.#undo(failure, end).then(done);
      return failure;
    });
  }

  /**
   * Releases the claim, or leaves its lease until `end`. Repeats that until the backend confirms it, up to `until` (both
   * monotonic ms). Resolves with `undefined` then, else with the last error. `failures`: the number of tries before.
   */
  #repeat(until: number, options: TimerOptions, end?: number, failures = 0): Promise<unknown> {
    const askedAt = monotonicNow();
    const step = () => (end === undefined ? this.claim.release() : this.#leaveUntil(end));
    const late = () => silenceError(this.#terms.key, askedAt);
    return withDeadline(step, this.#answerDeadline(askedAt, until), late, options).then(
      () => {
        this.releaseFailure = undefined;
        // A claim that never held may have nothing to say to the backend.
        if (this.#wasGranted) this.#latency.answered(monotonicNow() - askedAt);
      },
      async (error: unknown) => {
        this.releaseFailure = error;
        const wait = backoff(failures);
        // Some values that are thrown throw again when a promise resolves with them.
        if (isHopeless(error) || monotonicNow() + wait >= until) return masked(error) ?? late();
        await delay(wait, options);
        return this.#repeat(until, options, end, failures + 1);
      },
    );
  }

  /** Returns the monotonic ms until which the answer to a call of `now` is waited for. `until`: the end of all tries. */
  #answerDeadline(now: number, until: number): number {
    return Math.min(now + this.#terms.backendTimeout, Math.max(until, now + 1));
  }

  async #undo(failure: unknown, end?: number): Promise<void> {
    const repeat = () => this.#repeat(monotonicNow() + this.#terms.ttl, inBackground, end);
    if (isHopeless(failure)) return;
    if (failure !== undefined) await repeat();
    if (this.#attempts.size === 0) return;
    // An attempt without an answer may have taken effect after the last step. One that is answered after a release is undone by the claim itself.
    if (!(await this.#attempts.over()) || end !== undefined) await repeat();
  }

  async #leaveUntil(end: number): Promise<void> {
    const left = Math.ceil(end - monotonicNow());
    if (left <= 0) return this.claim.release();
    if (await this.claim.renew?.(Math.max(left, shortestTtl))) return;
    throw new LockLostError(this.#terms.key, "was ended by the backend");
  }
}

/** True if the provider says that another try is useless. An error of a driver does not say that. */
function isHopeless(error: unknown): boolean {
  return isLockError(error) && !isRetryable(error);
}
