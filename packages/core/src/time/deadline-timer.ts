import { monotonicNow } from "./clock.js";
import { beginCall, endCall } from "./keep-process-alive.js";

/** The maximum delay that `setTimeout` accepts. */
const maxTimeoutMs = 2 ** 31 - 1;

/** Controls whether a timer keeps the process alive. */
export interface TimerOptions {
  /** If true, the process may exit while the timer is pending. */
  readonly background: boolean;
}

/**
 * A reusable timer that fires at a time on the monotonic clock. Unlike `setTimeout`, it never fires early and has no
 * maximum delay.
 */
export class DeadlineTimer {
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** When the callback is due. */
  #dueAt = 0;
  /** The deadline for which the underlying timer was started. It may be earlier than `#dueAt`. */
  #armedUntil = 0;
  readonly #callback: () => void;
  readonly #isBackground: boolean;

  constructor(callback: () => void, options: TimerOptions) {
    this.#callback = callback;
    this.#isBackground = options.background;
  }

  /** Schedules the callback for the monotonic time `at`, replacing any previous schedule. `Infinity` cancels it. */
  set(at: number): void {
    this.#dueAt = at;
    // Keep a timer that fires too early: `#fire` reschedules it, which is cheaper than replacing it now.
    if (this.#timer !== undefined && this.#armedUntil <= at && at !== Number.POSITIVE_INFINITY) return;
    this.clear();
    if (at === Number.POSITIVE_INFINITY) return;
    this.#armedUntil = at;
    const delayMs = Math.min(maxTimeoutMs, Math.max(0, Math.ceil(at - monotonicNow())));
    // Pass `this` as an argument to avoid allocating a closure, because every lock call sets timers.
    this.#timer = setTimeout(DeadlineTimer.#fire, delayMs, this);
    // A referenced timer costs four times as much, because Node creates and discards a timer list for it. `beginCall`
    // keeps the process alive instead.
    this.#timer.unref?.();
    if (!this.#isBackground) beginCall();
  }

  /** Cancels the pending callback, if there is one. You can `set` the timer again afterwards. */
  clear(): void {
    if (this.#timer === undefined) return;
    clearTimeout(this.#timer);
    this.#markDisarmed();
  }

  #markDisarmed(): void {
    this.#timer = undefined;
    if (!this.#isBackground) endCall();
  }

  static #fire(this: void, timer: DeadlineTimer): void {
    // Some fake timer libraries fail to cancel a real timer that is cleared while they are installed.
    if (timer.#timer === undefined) return;
    timer.#markDisarmed();
    // Node may fire a fraction of a millisecond early, and very long delays take several timers.
    if (monotonicNow() < timer.#dueAt) timer.set(timer.#dueAt);
    else timer.#callback();
  }
}
