import type { Emitter } from "../../../api/emitter.js";
import type { LockProvider } from "../../../contract/provider.js";
import { messageOf } from "../../../errors/masked.js";
import type { LatencyEstimate } from "../../../time/latency-estimate.js";
import { monotonicNow } from "../../../time/clock.js";
import { DeadlineTimer } from "../../../time/deadline-timer.js";

/** A running server replies sooner than this, even on the first connection. */
const warnAfterMs = 1_000;

/**
 * Warns once if a call is pending and the backend has never completed an attempt. That usually means that the address
 * is wrong or the server is not running.
 */
export class NoReplyWarning {
  readonly #emitter: Emitter;
  readonly #latency: LatencyEstimate;
  readonly #provider: LockProvider;
  readonly #timer = new DeadlineTimer(() => this.#warn(), { background: true });
  #pendingCalls = 0;
  #lastFailure: unknown;
  #hasWarned = false;

  constructor(emitter: Emitter, latency: LatencyEstimate, provider: LockProvider) {
    this.#emitter = emitter;
    this.#latency = latency;
    this.#provider = provider;
  }

  callStarted(): void {
    const isFirstCall = this.#pendingCalls === 0;
    this.#pendingCalls += 1;
    if (isFirstCall && !this.#latency.isKnown && !this.#hasWarned) this.#timer.set(monotonicNow() + warnAfterMs);
  }

  callEnded(): void {
    this.#pendingCalls -= 1;
    if (this.#pendingCalls === 0) this.#timer.clear();
  }

  /** Remembers the error of a failed attempt, to quote it in the warning. */
  recordFailure(error: unknown): void {
    this.#lastFailure = error;
  }

  #warn(): void {
    if (this.#latency.isKnown) return;
    // A first attempt can take dozens of round trips, for the login and the setup. On a slow link, that is no silence.
    const silentAt = (this.#provider.lastReplyAt?.() ?? Number.NEGATIVE_INFINITY) + warnAfterMs;
    const isMakingProgress = this.#lastFailure === undefined && monotonicNow() < silentAt;
    if (isMakingProgress) return this.#timer.set(silentAt);
    this.#hasWarned = true;
    const why = this.#lastFailure === undefined ? "" : ` (${messageOf(this.#lastFailure)})`;
    const remedy =
      "Check that the server is running and that its address is correct. The call keeps retrying until its backendTimeout.";
    this.#emitter.warn({
      code: "NO_ANSWER",
      message: `The backend has given no answer for ${warnAfterMs} ms${why}. ${remedy}`,
      error: this.#lastFailure,
    });
  }
}
