import type { Signal } from "@dlock/core";
import { DeadlineTimer, monotonicNow, onAbort, type ProviderContext } from "@dlock/core/adapter";

const warnAfterMs = 1_000;
/** After the server refuses a connection, the pool uses only its open connections for this long. */
const refusalBackoffMs = 5_000;

/** Describes one wait for a connection. All times are monotonic. */
export interface ConnectionWait {
  readonly deadline: number;
  /** When the call first found all connections in use. Omitted while a connection is being opened for the call. */
  readonly since?: number | undefined;
  readonly signal?: Signal | undefined;
  /** Aborts when the attempt to open a connection for this call ends. A call that has this signal ignores `reject`. */
  readonly opened?: Signal | undefined;
  /** Urgent calls are served before all others. */
  readonly urgent?: boolean | undefined;
  /** The call was woken and could not use its turn. It returns to the place that `since` gives it. */
  readonly keepsPlace?: boolean | undefined;
  /** A background wait does not keep the process alive. */
  readonly background: boolean;
}

interface WaitingCall {
  readonly since: number;
  /** Wakes the call so that it checks the pool again. */
  resolve(): void;
  reject(error: unknown): void;
}

/**
 * The FIFO queue of calls that wait for a connection from a pool. Urgent calls go first.
 *
 * A long wait triggers one `CONNECTIONS_TAKEN` warning. There is no further warning until the queue has been empty for
 * a while.
 */
export class ConnectionQueue {
  readonly #urgent = new Set<WaitingCall>();
  /** The calls that keep their place. They go before the normal ones, and the oldest goes first. */
  readonly #returning = new Set<WaitingCall>();
  readonly #normal = new Set<WaitingCall>();
  readonly #emit: ProviderContext["emit"];
  readonly #message: string;
  readonly #backoffTimer = new DeadlineTimer(() => this.wakeNext(), { background: true });
  #backoffUntil = 0;
  #hasWarned = false;
  #lastWaitEndedAt = 0;

  constructor(emit: ProviderContext["emit"], message: string) {
    this.#emit = emit;
    this.#message = message;
  }

  get isEmpty(): boolean {
    return this.#urgent.size + this.#returning.size + this.#normal.size === 0;
  }

  /** Whether the server refused a connection recently. */
  get isBackingOff(): boolean {
    return monotonicNow() < this.#backoffUntil;
  }

  /** Starts the backoff after the server refused a connection. When it ends, the first queued call tries again. */
  startBackoff(): void {
    this.#backoffUntil = monotonicNow() + refusalBackoffMs;
    this.#backoffTimer.set(this.#backoffUntil);
  }

  /**
   * Resolves when a connection may be available, when the deadline passes or when a signal aborts. Rejects with the
   * error that is passed to `reject`.
   */
  async wait({ deadline, since, signal, opened, urgent, keepsPlace, background }: ConnectionWait): Promise<void> {
    const ordinaryCalls = keepsPlace ? this.#returning : this.#normal;
    const calls = urgent ? this.#urgent : ordinaryCalls;
    // A call may wait several times in a row, so a briefly empty queue must not re-enable the warning.
    if (this.isEmpty && monotonicNow() - this.#lastWaitEndedAt > warnAfterMs) this.#hasWarned = false;
    const warningTimer = new DeadlineTimer(() => this.#warn(), { background: true });
    if (since !== undefined && !this.#hasWarned) warningTimer.set(since + warnAfterMs);
    let cleanUp = () => {};
    await new Promise<void>((resolve, reject) => {
      const call: WaitingCall = { since: since ?? Infinity, resolve, reject: opened === undefined ? reject : () => {} };
      calls.add(call);
      const timer = new DeadlineTimer(resolve, { background });
      timer.set(deadline);
      const stops = [signal, opened].map((source) => source && onAbort(source, resolve));
      cleanUp = () => {
        timer.clear();
        warningTimer.clear();
        for (const stop of stops) stop?.();
        this.#lastWaitEndedAt = monotonicNow();
        const wasWoken = !calls.delete(call);
        // If the call was woken but no longer needs a connection, pass the wake-up on to the next call.
        if (wasWoken && (signal?.aborted || opened?.aborted || monotonicNow() >= deadline)) this.wakeNext();
      };
    }).finally(() => cleanUp());
  }

  /** Wakes the first queued call so that it checks the pool again. */
  wakeNext({ onlyUrgent = false }: { readonly onlyUrgent?: boolean } = {}): void {
    if (onlyUrgent || this.#urgent.size > 0) wake(this.#urgent, firstOf(this.#urgent));
    else if (this.#returning.size > 0) wake(this.#returning, oldestOf(this.#returning));
    else wake(this.#normal, firstOf(this.#normal));
  }

  /** Fails the calls that are waiting now, because no connection will become available. */
  reject(error: unknown): void {
    for (const call of [...this.#urgent, ...this.#returning, ...this.#normal]) call.reject(error);
  }

  #warn(): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.#emit({ code: "CONNECTIONS_TAKEN", message: this.#message });
  }
}

function wake(calls: Set<WaitingCall>, call: WaitingCall | undefined): void {
  if (call === undefined) return;
  calls.delete(call);
  call.resolve();
}

function firstOf([first]: ReadonlySet<WaitingCall>): WaitingCall | undefined {
  return first;
}

function oldestOf(calls: ReadonlySet<WaitingCall>): WaitingCall {
  return [...calls].reduce((oldest, call) => (call.since < oldest.since ? call : oldest));
}
