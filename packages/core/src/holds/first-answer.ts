import type { Emitter } from "../api/emitter.js";
import { messageOf } from "../errors/masked.js";
import type { LatencyEstimate } from "../time/latency-estimate.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";

/** A running server replies sooner than this, even on the first connection. */
const patience = 1_000;

/**
 * Warns once if a call is pending and the backend has never replied. That usually means that the address is wrong or
 * the server is not running.
 */
export class FirstAnswer {
  readonly #emitter: Emitter;
  readonly #latency: LatencyEstimate;
  readonly #timer = new DeadlineTimer(() => this.#warn(), { background: true });
  #waiting = 0;
  #failure: unknown;
  #warned = false;

  constructor(emitter: Emitter, latency: LatencyEstimate) {
    this.#emitter = emitter;
    this.#latency = latency;
  }

  expect(): void {
    const isFirstCall = this.#waiting === 0;
    this.#waiting += 1;
    if (isFirstCall && !this.#latency.isKnown && !this.#warned) this.#timer.set(monotonicNow() + patience);
  }

  settle(): void {
    this.#waiting -= 1;
    if (this.#waiting === 0) this.#timer.clear();
  }

  /** Remembers the error of a failed attempt, to quote it in the warning. */
  failed(error: unknown): void {
    this.#failure = error;
  }

  #warn(): void {
    if (this.#latency.isKnown) return;
    this.#warned = true;
    const why = this.#failure === undefined ? "" : ` (${messageOf(this.#failure)})`;
    const remedy =
      "Check that the server is running and that its address is correct. The call keeps retrying until its backendTimeout.";
    this.#emitter.warn({
      code: "NO_ANSWER",
      message: `The backend has given no answer for ${patience} ms${why}. ${remedy}`,
      error: this.#failure,
    });
  }
}
