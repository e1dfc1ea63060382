import type { Signal } from "../contract/signal.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { onAbort } from "../time/on-abort.js";

/** The maximum delay that throttling adds between two attempts triggered by notifications. */
const longestGap = 100;
/** Throttling resets after this long without a notification. */
const quietPeriod = 1_000;

/**
 * Schedules the next attempt of one waiting claim, from timers and from the backend's notifications. Adapters use it to
 * implement `waitTurn`.
 */
export class WakeUp {
  /** When the next attempt is due. */
  #at = 0;
  #called = false;
  /** True if a notification has arrived since the last attempt. */
  #notified = false;
  /** After an attempt that a notification triggered, further notifications are postponed for this long. */
  #gap = 0;
  #gapEndsAt = 0;
  /** Set while `wait` is pending. Call it whenever `#dueAt` changes. */
  #reschedule: (() => void) | undefined;

  /** Call this before each attempt. It discards the wake-ups that were scheduled so far. */
  asking(): void {
    if (this.#notified) this.#widenGap();
    this.#notified = false;
    this.#called = false;
    this.#at = Number.POSITIVE_INFINITY;
  }

  /** True if an immediate retry has been requested since the last attempt. */
  get called(): boolean {
    return this.#called;
  }

  /** Schedules the next attempt in `delayMs`, unless one is due sooner. */
  in(delay: number): void {
    this.#at = Math.min(this.#at, monotonicNow() + delay);
    this.#reschedule?.();
  }

  /** Makes the next attempt due immediately. */
  now(): void {
    this.#called = true;
    this.#at = 0;
    this.#reschedule?.();
  }

  /**
   * Schedules an attempt in `delayMs` because of a notification. Any client of the backend can send notifications, so
   * they are throttled with exponential backoff while they keep failing to yield the lock.
   */
  notify(delay: number): void {
    this.#notified = true;
    if (delay === 0) this.#called = true;
    this.in(Math.max(delay, this.#gapEndsAt - monotonicNow()));
  }

  /** Resolves when the next attempt is due or the signal aborts. */
  wait(signal: Signal): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        timer.clear();
        stop();
        this.#reschedule = undefined;
        resolve();
      };
      const timer = new DeadlineTimer(end, { background: false });
      let stop = () => {};
      const reschedule = () => {
        if (this.#at <= monotonicNow()) end();
        else timer.set(this.#at);
      };
      this.#reschedule = reschedule;
      stop = onAbort(signal, end);
      this.#reschedule?.();
    });
  }

  #widenGap(): void {
    const now = monotonicNow();
    this.#gap = now - this.#gapEndsAt > quietPeriod ? 1 : Math.min(2 * this.#gap, longestGap);
    this.#gapEndsAt = now + this.#gap;
  }
}
