import { LockBackendError, type Signal } from "@dlock/core";
import { defaultBackendTimeout, delay, monotonicNow, onAbort, withDeadline } from "@dlock/core/adapter";
import { abortable } from "./lock-attempts.js";
import type { TransactionRunner } from "../../executors/transaction-runner.js";

const intervalMs = 1_000;

/**
 * Runs a statement periodically in a transaction that waits for a lock, because servers end transactions that stay idle
 * too long.
 */
export class Heartbeat {
  readonly #trx: TransactionRunner;
  #nextAt = monotonicNow() + intervalMs;

  constructor(trx: TransactionRunner) {
    this.#trx = trx;
  }

  /**
   * Sends heartbeats while `turn` waits. Rejects if the transaction has ended. No heartbeat is left in flight, unless
   * the signal aborts.
   */
  async during(turn: (signal: Signal) => Promise<void>, signal: Signal): Promise<void> {
    const done = new AbortController();
    const stop = onAbort(signal, () => done.abort());
    const waiting = turn(done.signal).finally(() => done.abort());
    // Prevent an unhandled rejection: after a failed heartbeat, this promise is never awaited.
    waiting.catch(() => {});
    try {
      while (!done.signal.aborted) {
        await delay(this.#nextAt - monotonicNow(), { background: true, signal: done.signal });
        if (monotonicNow() >= this.#nextAt && !signal.aborted) await abortable(this.#beat(), signal);
      }
      await waiting;
    } finally {
      stop();
      done.abort();
    }
  }

  async #beat(): Promise<void> {
    const timeoutError = () => new LockBackendError("the transaction did not answer in time");
    const deadline = monotonicNow() + defaultBackendTimeout;
    const { heartbeat } = this.#trx.family;
    if (heartbeat !== undefined) {
      await withDeadline(() => this.#trx.count(heartbeat), deadline, timeoutError, { background: true });
    }
    this.#nextAt = monotonicNow() + intervalMs;
  }
}
