import type { Signal } from "@dlock/core";
import { DeadlineTimer, monotonicNow } from "@dlock/core/adapter";
import type { Ballots } from "./ballots.js";
import { ExecutionError } from "./errors.js";
import type { Lock } from "./lock.js";
import type { Settings } from "./settings.js";

/** The signal that `using` passes to its routine. It aborts when the lock is lost, and `error` then holds the cause. */
export type RedlockAbortSignal = Signal & {
  /** Why the lock was lost. It is set once the signal has aborted. */
  error?: Error;
};

/** The delay before a failed extension is retried, while the lock is still valid. */
const retryDelayMs = 20;

/** The lock of one `using` call. It is extended automatically, and aborts its signal if it is lost anyway. */
export class AutoExtendedLock {
  readonly signal: RedlockAbortSignal;
  readonly #controller = new AbortController();
  readonly #duration: number;
  readonly #settings: Settings;
  readonly #extensionTimer = new DeadlineTimer(
    () => {
      void this.#extend();
    },
    { background: false },
  );
  readonly #expiryTimer = new DeadlineTimer(() => this.#abort(this.#failure), { background: false });
  readonly #removeLossListener: () => void;
  #lock: Lock;
  #validUntil = 0;
  #isStopped = false;
  #failure: Error = new ExecutionError("The lock expired before it was extended.", []);

  constructor(lock: Lock, duration: number, settings: Settings, ballots: Pick<Ballots, "onLoss">) {
    this.signal = this.#controller.signal as RedlockAbortSignal;
    this.#duration = duration;
    this.#settings = settings;
    this.#lock = lock;
    this.#removeLossListener = ballots.onLoss(lock.value, (error) => this.#abort(error));
    this.#track(lock);
  }

  /** Stops extending, and returns the current lock for the caller to release. */
  stop(): Lock {
    this.#isStopped = true;
    this.#removeLossListener();
    this.#extensionTimer.clear();
    this.#expiryTimer.clear();
    return this.#lock;
  }

  #track(lock: Lock): void {
    this.#lock = lock;
    this.#validUntil = monotonicNow() + lock.expiration - Date.now();
    this.#expiryTimer.set(this.#validUntil);
    this.#extensionTimer.set(this.#validUntil - this.#settings.automaticExtensionThreshold);
  }

  async #extend(): Promise<void> {
    try {
      const extended = await this.#lock.extend(this.#duration);
      if (!this.#isStopped && !this.signal.aborted) this.#track(extended);
    } catch (error) {
      this.#failure = error as Error;
      if (!this.#isStopped && monotonicNow() + retryDelayMs < this.#validUntil) {
        this.#extensionTimer.set(monotonicNow() + retryDelayMs);
      }
    }
  }

  #abort(error: Error): void {
    this.stop();
    this.signal.error = error;
    this.#controller.abort(error);
  }
}
