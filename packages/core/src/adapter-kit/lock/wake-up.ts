import type { Signal } from "../../contract/signal.js";
import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import { onAbort } from "../../time/on-abort.js";

/** The maximum delay that throttling adds between two attempts triggered by notifications. */
const maxThrottleMs = 100;
/** Throttling resets after this long without a notification. */
const throttleResetMs = 1_000;

/**
 * Schedules the next attempt of one waiting claim, from timers and from the backend's notifications. Adapters use it to
 * implement `waitTurn`.
 */
export class WakeUp {
  /** When the next attempt is due. */
  #dueAt = 0;
  #isRetryRequested = false;
  /** True if a notification has arrived since the last attempt. */
  #wasNotified = false;
  /** After an attempt that a notification triggered, further notifications are postponed for this long. */
  #throttleMs = 0;
  #throttledUntil = 0;
  /** Set while `wait` is pending. Call it whenever `#dueAt` changes. */
  #reschedule: (() => void) | undefined;

  /** Call this before each attempt. It discards the wake-ups that were scheduled so far. */
  asking(): void {
    if (this.#wasNotified) this.#increaseThrottle();
    this.#wasNotified = false;
    this.#isRetryRequested = false;
    this.#dueAt = Number.POSITIVE_INFINITY;
  }

  /** True if an immediate retry has been requested since the last attempt. */
  get called(): boolean {
    return this.#isRetryRequested;
  }

  /** Schedules the next attempt in `delayMs`, unless one is due sooner. */
  in(delayMs: number): void {
    this.#dueAt = Math.min(this.#dueAt, monotonicNow() + delayMs);
    this.#reschedule?.();
  }

  /** Makes the next attempt due immediately. */
  now(): void {
    this.#isRetryRequested = true;
    this.#dueAt = 0;
    this.#reschedule?.();
  }

  /**
   * Schedules an attempt in `delayMs` because of a notification. Any client of the backend can send notifications, so
   * they are throttled with exponential backoff while they keep failing to yield the lock.
   */
  notify(delayMs: number): void {
    this.#wasNotified = true;
    if (delayMs === 0) this.#isRetryRequested = true;
    this.in(Math.max(delayMs, this.#throttledUntil - monotonicNow()));
  }

  /** Resolves when the next attempt is due or the signal aborts. */
  wait(signal: Signal): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        timer.clear();
        unsubscribe();
        this.#reschedule = undefined;
        resolve();
      };
      const timer = new DeadlineTimer(end, { background: false });
      let unsubscribe = () => {};
      const reschedule = () => {
        if (this.#dueAt <= monotonicNow()) end();
        else timer.set(this.#dueAt);
      };
      this.#reschedule = reschedule;
      unsubscribe = onAbort(signal, end);
      this.#reschedule?.();
    });
  }

  #increaseThrottle(): void {
    const now = monotonicNow();
    this.#throttleMs = now - this.#throttledUntil > throttleResetMs ? 1 : Math.min(2 * this.#throttleMs, maxThrottleMs);
    this.#throttledUntil = now + this.#throttleMs;
  }
}
