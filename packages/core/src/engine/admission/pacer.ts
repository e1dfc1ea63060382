import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";

/** A full batch on SQL. */
const requestsPerTurn = 128;
/** No process keeps up with more than this, so a link needs at most this many in flight for each ms of its latency. */
const maxRequestsPerMs = 32;
/** Any process keeps up with this many, so a larger portion does not make the next turn as long again. */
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
    // A backend that is late may have stalled or moved farther away, so the portions slow down but do not stop.
    this.#nextTurnAt ??= monotonicNow() + Math.max(1, inFlight / maxRequestsPerMs - latencyMs);
    this.#timer.set(this.#nextTurnAt);
    return false;
  }
}
