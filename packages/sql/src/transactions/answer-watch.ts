import type { Lock } from "@dlock/core";
import { DeadlineTimer, monotonicNow, onAbort } from "@dlock/core/adapter";

/** How long to keep waiting for the database's reply after the lock is lost. */
const longestSilence = 2_000;

/**
 * Stops waiting for an unresponsive database shortly after the lock is lost. Until then waiting is safe, because no
 * other client can hold the lock.
 */
export class AnswerWatch {
  readonly #lock: Lock;
  readonly #silence: Promise<never>;
  #reject: (reason: unknown) => void = () => {};
  #stop: () => void = () => {};

  constructor(lock: Lock) {
    this.#lock = lock;
    this.#silence = new Promise((_, reject) => {
      this.#reject = reject;
    });
    // Prevent an unhandled rejection if no caller is waiting at that moment.
    this.#silence.catch(() => {});
  }

  /** Starts waiting for a reply. `reason` creates the error for the case that it never arrives. */
  isDue(reason: () => unknown): void {
    this.#stop();
    const timer = new DeadlineTimer(() => this.#reject(reason()), { background: false });
    const stopListening = onAbort(this.#lock.signal, () => timer.set(monotonicNow() + longestSilence));
    this.#stop = () => {
      stopListening();
      timer.clear();
    };
  }

  /** Stops the timeout, because no reply is outstanding. */
  came(): void {
    this.#stop();
  }

  /** Settles like the promise, unless the wait for a reply times out first. */
  orSilence<Result>(promise: Promise<Result>): Promise<Result> {
    return Promise.race([promise, this.#silence]);
  }
}
