import { LockBackendError, type Signal } from "@dlock/core";
import { defaultBackendTimeout, delay, monotonicNow, onAbort, withDeadline } from "@dlock/core/adapter";
import { abortable } from "./lock-attempts.js";
import type { TransactionRunner } from "./transaction-runner.js";

/** ms that a transaction is idle, at most, while it waits. */
const longestIdle = 1_000;

/** Lets a transaction that waits run a statement now and then: servers end one that is idle for too long. */
export class Heartbeat {
  readonly #trx: TransactionRunner;
  /** Monotonic ms. */
  #next = monotonicNow() + longestIdle;

  constructor(trx: TransactionRunner) {
    this.#trx = trx;
  }

  /** Waits as `turn` does. Rejects if the transaction has ended. No statement is left on its way, unless the signal aborts. */
  async during(turn: (signal: Signal) => Promise<void>, signal: Signal): Promise<void> {
    const done = new AbortController();
    const stop = onAbort(signal, () => done.abort());
    const waiting = turn(done.signal).finally(() => done.abort());
    // Nobody may be waiting for it when a beat has failed.
    waiting.catch(() => {});
    try {
      while (!done.signal.aborted) {
        await delay(this.#next - monotonicNow(), { background: true, signal: done.signal });
        if (monotonicNow() >= this.#next && !signal.aborted) await abortable(this.#beat(), signal);
      }
      await waiting;
    } finally {
      stop();
      done.abort();
    }
  }

  async #beat(): Promise<void> {
    const silent = () => new LockBackendError("the transaction did not answer in time");
    const deadline = monotonicNow() + defaultBackendTimeout;
    const { heartbeat } = this.#trx.family;
    if (heartbeat !== undefined) {
      await withDeadline(() => this.#trx.count(heartbeat), deadline, silent, { background: true });
    }
    this.#next = monotonicNow() + longestIdle;
  }
}
