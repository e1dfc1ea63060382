import type { Signal } from "@dlock/core";
import { DeadlineTimer, monotonicNow, onAbort } from "@dlock/core/adapter";

/** How long to keep waiting for the database's reply after the lock is lost. */
const replyGraceMs = 2_000;

/**
 * Stops waiting for an unresponsive database shortly after the lock is lost. Until then waiting is safe, because no
 * other client can hold the lock.
 */
export class ReplyTimeout {
  readonly #lost: Signal;
  readonly #timeout = Promise.withResolvers<never>();
  #cancel: () => void = () => {};

  /** `lost` aborts when the lock is lost. */
  constructor(lost: Signal) {
    this.#lost = lost;
    // Prevent an unhandled rejection if no caller is waiting at that moment.
    this.#timeout.promise.catch(() => {});
  }

  /** Starts waiting for a reply. `reason` creates the error for the case that it never arrives. */
  start(reason: () => unknown): void {
    this.#cancel();
    const timer = new DeadlineTimer(() => this.#timeout.reject(reason()), { background: false });
    const stopListening = onAbort(this.#lost, () => timer.set(monotonicNow() + replyGraceMs));
    this.#cancel = () => {
      stopListening();
      timer.clear();
    };
  }

  /** Stops the timeout, because no reply is outstanding. */
  stop(): void {
    this.#cancel();
  }

  /** Settles like the promise, unless the wait for a reply times out first. */
  race<Result>(promise: Promise<Result>): Promise<Result> {
    return Promise.race([promise, this.#timeout.promise]);
  }
}
