import { removeItem } from "../collections/remove-item.js";
import { DeadlineTimer } from "../time/deadline-timer.js";

// The deadline of an attempt is kept by the server's clock, whose offset is known to within a round trip.
const clockDoubt = 250;

/** The calls of one claim whose outcome is unknown: each may still take effect at the backend. */
export class UnansweredAttempts {
  /** The monotonic ms after which each has no effect. */
  readonly #deadlines: number[] = [];
  /** Called when one was answered. */
  #onEnd: (() => void) | undefined;

  get size(): number {
    return this.#deadlines.length;
  }

  /** Monotonic ms until which one of them may still take effect; `-Infinity` without any. */
  get doubtfulUntil(): number {
    let latest = Number.NEGATIVE_INFINITY;
    for (const deadline of this.#deadlines) latest = Math.max(latest, deadline + clockDoubt);
    return latest;
  }

  /** Adds a call that is sent at `now`. It has no effect after `deadline` (both monotonic ms). */
  begin(now: number, deadline: number): void {
    while ((this.#deadlines[0] ?? Number.POSITIVE_INFINITY) + clockDoubt < now) this.#deadlines.shift();
    this.#deadlines.push(deadline);
  }

  /** Removes a call with this deadline whose outcome is known now, or can do no more harm. */
  end(deadline: number): void {
    removeItem(this.#deadlines, deadline);
    this.#onEnd?.();
  }

  /**
   * Resolves when none of them can take effect any more: with true when all were answered, with false when their time
   * was over first.
   */
  over(): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = new DeadlineTimer(() => resolve(false), { background: true });
      timer.set(this.doubtfulUntil);
      this.#onEnd = () => {
        // The one that was answered may have had the latest deadline.
        if (this.#deadlines.length > 0) return timer.set(this.doubtfulUntil);
        timer.clear();
        resolve(true);
      };
    });
  }
}
