import { LockBackendError, LockTimeoutError, type Signal } from "@dlock/core";
import {
  backoff,
  defaultBackendTimeout,
  delay,
  isRetryable,
  monotonicNow,
  onAbort,
  withDeadline,
} from "@dlock/core/adapter";

/** The lock that a transaction wants, and how long it waits. */
export interface TransactionWait {
  readonly key: string;
  readonly table: string;
  readonly schema: string | undefined;
  /** ms; 0: one try. */
  readonly waitTimeout: number;
  /** Monotonic ms at which the wait is over; infinite also for a single try, which may take as long as it takes. */
  readonly end: number;
  readonly signal: Signal | undefined;
}

/** ms that one try may take, and for which a failing database is tried again, as in core. */
const attemptTimeout = defaultBackendTimeout;
/** ms without an answer, after which nobody can say that the lock was held. */
const longestSilence = 1_000;
/** ms for which the answer to a statement is waited for that was sent in time: the transaction may have the lock. */
const lateAnswer = 1_000;
/** ms between two tries, at most. */
const longestPause = 100;

/**
 * Calls `attempt` until it resolves with true; it sends nothing after its deadline (monotonic ms). `turn` resolves when another try may succeed, and when its signal aborts. Rejects with
 * `LockTimeoutError` when the time is over, and with the reason of the signal.
 */
export async function tryUntilTaken(
  { key, waitTimeout, end, signal }: TransactionWait,
  attempt: (deadline: number) => Promise<boolean>,
  turn: (signal: Signal) => Promise<void>,
): Promise<void> {
  const isLate = () => monotonicNow() >= end;
  const over = new AbortController();
  const stop = signal && onAbort(signal, () => over.abort());
  if (Number.isFinite(end)) {
    void delay(end - monotonicNow(), { background: true, signal: over.signal }).then(() => over.abort());
  }
  try {
    for (let failing: number | undefined; ;) {
      if (signal?.aborted) throw signal.reason;
      let since = monotonicNow();
      const deadline = Math.min(end, since + attemptTimeout);
      try {
        const answer = () => abortable(attempt(deadline), signal);
        if (await withDeadline(answer, deadline + lateAnswer, () => unanswered(key), { background: false })) return;
        if (signal?.aborted) throw signal.reason;
        if (waitTimeout === 0 || isLate()) throw new LockTimeoutError(key, waitTimeout);
        failing = undefined;
        since = monotonicNow();
        await turn(over.signal);
      } catch (error) {
        if (!isRetryable(error) || waitTimeout === 0) throw error;
        if (isLate()) {
          throw end - (failing ?? since) < longestSilence ? new LockTimeoutError(key, waitTimeout, error) : error;
        }
        failing ??= since;
        if (monotonicNow() - failing >= attemptTimeout) throw error;
        await delay(backoff(3), { background: false, signal: over.signal });
      }
    }
  } finally {
    stop?.();
    over.abort();
  }
}

/** Settles as the promise does, or resolves with `undefined` when the signal aborts. */
export function abortable<Value>(promise: Promise<Value>, signal: Signal | undefined): Promise<Value | undefined> {
  return new Promise((resolve, reject) => {
    const stop = signal && onAbort(signal, () => resolve(undefined));
    void promise.then(resolve, reject).then(stop);
  });
}

/** True if nothing may be sent in the transaction any more: its connection may have another one by now. `deadline`: monotonic ms. */
export function isOver({ signal }: TransactionWait, deadline: number): boolean {
  return signal?.aborted === true || monotonicNow() >= deadline;
}

/** Returns the error for a database that did not answer in time. */
export function unanswered(key: string): LockBackendError {
  return new LockBackendError(`no answer about "${key}"`, { key, retryable: true });
}

/** Returns a `turn` for `tryUntilTaken` that is a pause, ever longer. */
export function pauses(): (signal: Signal) => Promise<void> {
  let turns = 0;
  return (signal) => delay(backoff(turns++, longestPause), { background: false, signal });
}
