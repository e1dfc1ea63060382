import { removeItem } from "../../collections/remove-item.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";

/** The server enforces an attempt's deadline on its own clock, whose offset is only known to within a round trip. */
const clockSkewMs = 250;

/** Tracks the requests of one claim whose outcome is unknown, and which may therefore still take effect. */
export class UnansweredAttempts {
  /** For each request, the monotonic time after which it can no longer take effect. */
  readonly #deadlines: number[] = [];
  /** Called whenever a request is removed by `end`. */
  #onEnd: (() => void) | undefined;

  get size(): number {
    return this.#deadlines.length;
  }

  /** The time until which any of the requests may still take effect, or `-Infinity` if none is tracked. */
  get uncertainUntil(): number {
    let latest = Number.NEGATIVE_INFINITY;
    for (const deadline of this.#deadlines) latest = Math.max(latest, deadline + clockSkewMs);
    return latest;
  }

  /** Tracks a request that is sent at `now`, and drops earlier requests that can no longer take effect. */
  begin(now: number, deadline: number): void {
    while ((this.#deadlines[0] ?? Number.POSITIVE_INFINITY) + clockSkewMs < now) this.#deadlines.shift();
    this.#deadlines.push(deadline);
  }

  /** Stops tracking a request with this deadline, because its outcome is now known or it can no longer do harm. */
  end(deadline: number): void {
    removeItem(this.#deadlines, deadline);
    this.#onEnd?.();
  }

  /**
   * Waits until no request can take effect any more. Resolves with true if all were answered, and with false if their
   * deadlines passed first.
   */
  waitUntilSettled(): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = new DeadlineTimer(() => resolve(false), { background: true });
      timer.set(this.uncertainUntil);
      this.#onEnd = () => {
        // Reschedule, because the answered request may have had the latest deadline.
        if (this.#deadlines.length > 0) return timer.set(this.uncertainUntil);
        timer.clear();
        resolve(true);
      };
    });
  }
}
