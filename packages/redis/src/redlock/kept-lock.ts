import type { Signal } from "@dlock/core";
import { DeadlineTimer, monotonicNow } from "@dlock/core/adapter";
import type { Ballots } from "./ballots.js";
import { ExecutionError } from "./errors.js";
import type { Lock } from "./lock.js";
import type { Settings } from "./settings.js";

/** The signal that `using` passes to its routine. It aborts when the lock is lost, and `error` then holds the cause. */
export type RedlockAbortSignal = Signal & { error?: Error };

/** The delay before a failed extension is retried, while the lock is still valid. */
const pause = 20;

/** The lock of one `using` call. It is extended automatically, and aborts its signal if it is lost anyway. */
export class KeptLock {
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
  readonly #endTimer = new DeadlineTimer(() => this.#lose(this.#failure), { background: false });
  readonly #removeLossListener: () => void;
  #lock: Lock;
  #end = 0;
  #stopped = false;
  #failure: Error = new ExecutionError("The lock expired before it was extended.", []);

  constructor(lock: Lock, duration: number, settings: Settings, ballots: Pick<Ballots, "onLoss">) {
    this.signal = this.#controller.signal as RedlockAbortSignal;
    this.#duration = duration;
    this.#settings = settings;
    this.#lock = lock;
    this.#removeLossListener = ballots.onLoss(lock.value, (error) => this.#lose(error));
    this.#keep(lock);
  }

  /** Stops extending, and returns the current lock for the caller to release. */
  stop(): Lock {
    this.#stopped = true;
    this.#removeLossListener();
    this.#extensionTimer.clear();
    this.#endTimer.clear();
    return this.#lock;
  }

  #keep(lock: Lock): void {
    this.#lock = lock;
    this.#end = monotonicNow() + lock.expiration - Date.now();
    this.#endTimer.set(this.#end);
    this.#extensionTimer.set(this.#end - this.#settings.automaticExtensionThreshold);
  }

  async #extend(): Promise<void> {
    try {
      const extended = await this.#lock.extend(this.#duration);
      if (!this.#stopped && !this.signal.aborted) this.#keep(extended);
    } catch (error) {
      this.#failure = error as Error;
      if (!this.#stopped && monotonicNow() + pause < this.#end) this.#extensionTimer.set(monotonicNow() + pause);
    }
  }

  #lose(error: Error): void {
    this.stop();
    this.signal.error = error;
    this.#controller.abort(error);
  }
}
