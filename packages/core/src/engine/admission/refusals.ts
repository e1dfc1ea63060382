import { DeadlineTimer } from "../../time/deadline-timer.js";
import { monotonicNow } from "../../time/clock.js";
import { recoveryMs } from "./congestion.js";

/** Only drops are evidence of an overload. If refusals counted too, callers that retry would sustain them forever. */
const refusalsPerDrop = 4;
/** A backlog of this duration evens out the gaps between calls. */
const minUsefulWaitMs = 30;

/**
 * Refuses calls on arrival once others have run out of time in the backlog. Keeping every call until its deadline takes
 * so much CPU time that a surge would leave none for the calls that can succeed.
 */
export class Refusals {
  readonly #pending: { readonly error: Error; readonly reject: (error: Error) => void }[] = [];
  readonly #timer = new DeadlineTimer(() => this.#rejectPending(), { background: false });
  #remaining = 0;
  #lastRejectionAt = Number.NEGATIVE_INFINITY;
  /** The `waitTimeout` of the last dropped call, and the number of new calls that were sent while it waited. */
  #missedTimeoutMs = 0;
  #sentInTime = 0;

  recordDrop(waitTimeout: number, sentMeanwhile: number): void {
    this.#remaining = (this.#isOver ? 0 : this.#remaining) + refusalsPerDrop;
    this.#lastRejectionAt = monotonicNow();
    this.#missedTimeoutMs = waitTimeout;
    this.#sentInTime = sentMeanwhile;
  }

  /**
   * True until the backlog is only as long as it takes to keep the link busy. A call that waits outlives V8's young
   * generation, which more than doubles its cost, so a long backlog would sustain itself under an ordinary load.
   */
  isHopeless(ahead: number, waitTimeout: number, distanceMs: number): boolean {
    // A missed timeout proves nothing about a much longer one.
    const isProven = this.#remaining > 0 && waitTimeout < 2 * this.#missedTimeoutMs;
    const usefulWaitMs = Math.min(this.#missedTimeoutMs / 2, minUsefulWaitMs + 4 * distanceMs);
    return isProven && ahead > (this.#sentInTime * usefulWaitMs) / this.#missedTimeoutMs && !this.#isOver;
  }

  /** Rejects after a turn of the event loop. A caller that retries in a loop would otherwise block all replies. */
  refuse(error: Error): Promise<never> {
    this.#remaining = Math.max(0, this.#remaining - 1);
    this.#lastRejectionAt = monotonicNow();
    if (this.#pending.length === 0) this.#timer.set(this.#lastRejectionAt + 1);
    return new Promise((_, reject) => {
      this.#pending.push({ error, reject });
    });
  }

  get #isOver(): boolean {
    return monotonicNow() - this.#lastRejectionAt > recoveryMs;
  }

  #rejectPending(): void {
    for (const { error, reject } of this.#pending.splice(0)) reject(error);
  }
}
