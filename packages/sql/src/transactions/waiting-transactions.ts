import { hostname } from "node:os";
import { LockBackendError, type LockStatus, type Signal } from "@dlock/core";
import { helpUrl, monotonicNow, withAnySignal } from "@dlock/core/adapter";
import type { TransactionPool } from "../client/server-source.js";

/** The pool counts as exhausted once all of its connections have been waiting for this long. */
const patience = 1_000;

/** A transaction that occupies a connection from the application's pool while it waits for a lock. */
interface WaitingTransaction {
  readonly key: string;
  /** Resolves with the lock's holders, or with `undefined` if they cannot be determined. */
  inspect(): Promise<LockStatus | undefined>;
  readonly since: number;
  /** The token of the holder in this process at the last check, if there was one. */
  holder?: bigint | undefined;
  readonly gaveUp: AbortController;
}

/** The waiting transactions of this process, by pool. */
const waiting = new WeakMap<object, Set<WaitingTransaction>>();
let isWarned = false;

/**
 * Calls `take`, and counts the transaction as waiting until it settles.
 *
 * If every connection in the pool is waiting for a lock, no other query can run, and dlock emits a warning. If the
 * newest waiter is blocked by a holder in this same process, dlock also rejects that waiter, because the holder may
 * need a connection to finish.
 */
export async function whileWaiting(
  pool: TransactionPool,
  { key, inspect }: Pick<WaitingTransaction, "key" | "inspect">,
  signal: Signal | undefined,
  take: (signal: Signal) => Promise<void>,
): Promise<void> {
  const all = waiting.get(pool.id) ?? new Set<WaitingTransaction>();
  waiting.set(pool.id, all);
  const mine: WaitingTransaction = { key, inspect, since: monotonicNow(), gaveUp: new AbortController() };
  all.add(mine);
  const check = () => {
    void lookAt([...all], pool);
  };
  const timer = all.size < pool.size ? undefined : setInterval(check, patience);
  timer?.unref();
  try {
    await withAnySignal(signal === undefined ? [mine.gaveUp.signal] : [signal, mine.gaveUp.signal], take);
  } finally {
    clearInterval(timer);
    all.delete(mine);
  }
}

async function lookAt(all: readonly WaitingTransaction[], { size, isFull }: TransactionPool): Promise<void> {
  const last = all.at(-1);
  // If the newest waiter arrived only recently, connections are still turning over and the pool is not stuck.
  if (last === undefined || all.length < size || !isFull() || monotonicNow() - last.since < patience) return;
  const message = `all ${size} connections of a pool are in transactions that wait for locks, such as "${last.key}": no other query can get a connection, not even a lock holder that needs one to finish. Use lockedTransaction, which acquires the lock before it takes a connection`;
  if (!isWarned) {
    process.emitWarning(message, {
      type: "DlockWarning",
      code: "DLOCK_CONNECTIONS_TAKEN",
      detail: helpUrl("CONNECTIONS_TAKEN"),
    });
  }
  isWarned = true;
  const status = await last.inspect().catch(() => undefined);
  // Holders in this process are recognized by the default owner label.
  const holder = status?.holders.find(({ owner }) => owner === `${hostname()}:${process.pid}`)?.fencingToken;
  const isSame = holder !== undefined && holder === last.holder;
  last.holder = holder;
  if (!isSame) return;
  last.gaveUp.abort(new LockBackendError(message, { key: last.key, retryable: true, noEffect: true }));
}
