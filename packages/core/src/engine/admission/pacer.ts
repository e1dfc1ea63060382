import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";

/** The usual size of a portion. It fills one batch of the SQL adapter. */
const requestsPerTurn = 128;
/**
 * No process handles more requests per millisecond, so a link needs at most this many in flight for each millisecond of
 * its latency.
 */
const maxRequestsPerMs = 32;
/**
 * After a late turn, the portion has this many requests for each millisecond of the delay. Any process handles them in
 * less time than that delay, so the larger portion does not make the next turn just as late.
 */
const minRequestsPerMs = 2;

/**
 * Lets a few requests be in flight at any time, and further ones leave only in portions, one in each turn of the event
 * loop. A long link still fills within milliseconds. On a short link, each portion is answered before the next leaves,
 * so that no turn has to handle thousands of replies.
 */
export class Pacer {
  readonly #maxUnpaced: number;
  readonly #timer: DeadlineTimer;
  #allowance = 0;
  /** Undefined unless a request has been held back. */
  #nextTurnAt: number | undefined;

  /** `onTurn` is called when a request that `tryTake` has held back may leave. */
  constructor(maxUnpaced: number, onTurn: () => void) {
    this.#maxUnpaced = maxUnpaced;
    const startTurn = (): void => {
      // If other code makes the turns long, fixed portions would let the later calls run out of time.
      const lateMs = monotonicNow() - (this.#nextTurnAt ?? 0);
      this.#allowance = Math.max(requestsPerTurn, lateMs * minRequestsPerMs);
      this.#nextTurnAt = undefined;
      onTurn();
    };
    this.#timer = new DeadlineTimer(startTurn, { background: true });
  }

  /** Returns true if another request may leave now, and counts it. */
  tryTake(inFlight: number, latencyMs: number): boolean {
    if (inFlight === 0) {
      this.#allowance = 0;
      this.#nextTurnAt = undefined;
      this.#timer.clear();
    }
    if (inFlight < this.#maxUnpaced) return true;
    if (this.#allowance > 0) {
      this.#allowance -= 1;
      return true;
    }
    // If more requests are in flight than the latency explains, the backend may have stalled or moved farther away. The
    // next portion then waits longer, but it does leave.
    this.#nextTurnAt ??= monotonicNow() + Math.max(1, inFlight / maxRequestsPerMs - latencyMs);
    this.#timer.set(this.#nextTurnAt);
    return false;
  }
}
