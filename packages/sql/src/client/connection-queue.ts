import { LockBackendError, type Signal } from "@dlock/core";
import { DeadlineTimer, monotonicNow, onAbort, type ProviderContext } from "@dlock/core/adapter";

/** ms after which a wait is reported. */
const reportAfter = 1_000;
/** ms for which no further connection is asked for after the server refused one: a few have to do. */
const refusalPause = 5_000;

/** Returns the error for a call that never got a connection: it had no effect. */
export function unserved(why: string): LockBackendError {
  return new LockBackendError(why, { retryable: true, noEffect: true });
}

/** The end of a wait for a connection, and its place among the others. Times are monotonic ms. */
interface ConnectionWait {
  readonly deadline: number;
  /** The time since which the call finds all connections taken. Left out while one is being opened for it. */
  readonly since?: number | undefined;
  readonly signal?: Signal | undefined;
  /** Aborts when a connection was opened for this call, or could not be: `reject` is not about this call then. */
  readonly opened?: Signal | undefined;
  /** true: before all that are not urgent. */
  readonly urgent?: boolean | undefined;
  /** true: the wait does not keep the process alive. */
  readonly background: boolean;
}

/** A call that waits. */
interface WaitingCall {
  /** There may be a connection. */
  resolve(): void;
  reject(error: unknown): void;
}

/**
 * The queue of calls that wait for a connection of a pool: first in, first out, and urgent ones before all others. Reports
 * `CONNECTIONS_TAKEN` when somebody waits long: once, until nobody has waited for a while.
 */
export class ConnectionQueue {
  readonly #urgent = new Set<WaitingCall>();
  readonly #others = new Set<WaitingCall>();
  readonly #emit: ProviderContext["emit"];
  readonly #message: string;
  readonly #pauseEnd = new DeadlineTimer(() => this.next(), { background: true });
  #pausedUntil = 0;
  #isReported = false;
  /** Monotonic ms at which the last wait ended. */
  #endedAt = 0;

  constructor(emit: ProviderContext["emit"], message: string) {
    this.#emit = emit;
    this.#message = message;
  }

  get isEmpty(): boolean {
    return this.#urgent.size + this.#others.size === 0;
  }

  /** true: the server has refused a connection a short while ago. */
  get isPaused(): boolean {
    return monotonicNow() < this.#pausedUntil;
  }

  /** To be called when the server has refused a connection. After the pause, the next call looks for one again. */
  pause(): void {
    this.#pausedUntil = monotonicNow() + refusalPause;
    this.#pauseEnd.set(this.#pausedUntil);
  }

  /** Resolves when there may be a connection, at the deadline, and when a signal aborts. Rejects with the error of `reject`. */
  async wait({ deadline, since, signal, opened, urgent = false, background }: ConnectionWait): Promise<void> {
    const calls = urgent ? this.#urgent : this.#others;
    // Some wait in several steps.
    if (this.isEmpty && monotonicNow() - this.#endedAt > reportAfter) this.#isReported = false;
    const report = new DeadlineTimer(() => this.#report(), { background: true });
    if (since !== undefined && !this.#isReported) report.set(since + reportAfter);
    let leave = () => {};
    await new Promise<void>((resolve, reject) => {
      const call: WaitingCall = { resolve, reject: opened === undefined ? reject : () => {} };
      calls.add(call);
      const timer = new DeadlineTimer(resolve, { background });
      timer.set(deadline);
      const stops = [signal, opened].map((one) => one && onAbort(one, resolve));
      leave = () => {
        timer.clear();
        report.clear();
        for (const stop of stops) stop?.();
        this.#endedAt = monotonicNow();
        // The call that was served may not want it any more.
        if (!calls.delete(call) && (signal?.aborted || opened?.aborted || monotonicNow() >= deadline)) this.next();
      };
    }).finally(() => leave());
  }

  /** Lets the next one look for a connection. */
  next({ onlyUrgent = false }: { readonly onlyUrgent?: boolean } = {}): void {
    const calls = onlyUrgent || this.#urgent.size > 0 ? this.#urgent : this.#others;
    const [first] = calls;
    if (first === undefined) return;
    calls.delete(first);
    first.resolve();
  }

  /** There will be no connection for those who wait now. */
  reject(error: unknown): void {
    for (const call of [...this.#urgent, ...this.#others]) call.reject(error);
  }

  #report(): void {
    if (this.#isReported) return;
    this.#isReported = true;
    this.#emit({ code: "CONNECTIONS_TAKEN", message: this.#message });
  }
}
