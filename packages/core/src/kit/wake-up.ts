import type { Signal } from "../contract/signal.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { onAbort } from "../time/on-abort.js";

/** ms. Longest pause between two requests that messages cause, however many messages come. */
const longestGap = 100;
/** ms without messages after which the next one is followed at once. */
const quietPeriod = 1_000;

/** The timer of one waiting claim. It says when the claim has to ask for the lock again. */
export class WakeUp {
  /** Monotonic ms at which the claim has to ask again. */
  #at = 0;
  /** True if the claim was told to ask again at once, since it asked last. */
  #called = false;
  /** True if a message came since the claim asked last. */
  #notified = false;
  /** ms for which messages have no effect after a request that one of them caused. */
  #gap = 0;
  /** Monotonic ms from which messages have an effect again. */
  #gapEndsAt = 0;
  /** Set while somebody waits: looks at the time again. */
  #reschedule: (() => void) | undefined;

  /** The claim is about to ask: what it was told before does not count any more. */
  asking(): void {
    if (this.#notified) this.#widenGap();
    this.#notified = false;
    this.#called = false;
    this.#at = Number.POSITIVE_INFINITY;
  }

  /** True if the claim was told to ask again at once, since it asked last. */
  get called(): boolean {
    return this.#called;
  }

  /** The claim has to ask again in `delay` ms, unless it has to ask sooner. */
  in(delay: number): void {
    this.#at = Math.min(this.#at, monotonicNow() + delay);
    this.#reschedule?.();
  }

  /** The claim has to ask again at once. */
  now(): void {
    this.#called = true;
    this.#at = 0;
    this.#reschedule?.();
  }

  /**
   * A message says that the claim has to ask again in `delay` ms. Anybody may have sent it: the more messages led to nothing, the later the next
   * one has an effect.
   */
  notify(delay: number): void {
    this.#notified = true;
    if (delay === 0) this.#called = true;
    this.in(Math.max(delay, this.#gapEndsAt - monotonicNow()));
  }

  /** Resolves when the claim has to ask again, or when the signal aborts. */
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
      const reschedule = () => (this.#at <= monotonicNow() ? end() : timer.set(this.#at));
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
