import type { Lock } from "@dlock/core";
import { DeadlineTimer, monotonicNow, onAbort } from "@dlock/core/adapter";

/** ms that an answer of the database is waited for once the hold is lost. */
const longestSilence = 2_000;

/** Ends the wait for a database that does not answer, a little after the hold was lost: until then, nobody else can have the lock. */
export class AnswerWatch {
  readonly #lock: Lock;
  readonly #silence: Promise<never>;
  #reject: (reason: unknown) => void = () => {};
  #stop: () => void = () => {};

  constructor(lock: Lock) {
    this.#lock = lock;
    this.#silence = new Promise((_, reject) => (this.#reject = reject));
    // Nobody may be waiting when it rejects.
    this.#silence.catch(() => {});
  }

  /** The database owes an answer from now on. `reason` returns the error for the case that there is none. */
  isDue(reason: () => unknown): void {
    this.#stop();
    const timer = new DeadlineTimer(() => this.#reject(reason()), { background: false });
    const stopListening = onAbort(this.#lock.signal, () => timer.set(monotonicNow() + longestSilence));
    this.#stop = () => {
      stopListening();
      timer.clear();
    };
  }

  /** The database owes no answer any more. */
  came(): void {
    this.#stop();
  }

  /** Settles as the promise does, or rejects with the reason for a silence that was too long. */
  orSilence<Result>(promise: Promise<Result>): Promise<Result> {
    return Promise.race([promise, this.#silence]);
  }
}
