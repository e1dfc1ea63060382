import { hostname } from "node:os";
import { LockBackendError, type LockStatus, type Signal } from "@dlock/core";
import { helpUrl, monotonicNow, withAnySignal } from "@dlock/core/adapter";
import type { TransactionPool } from "../client/server-source.js";

/** ms for which all connections of a pool have to have waited. */
const patience = 1_000;

/** A transaction that waits for a lock, with a connection of the application's pool. */
interface WaitingTransaction {
  readonly key: string;
  /** Resolves with the holders of the lock; `undefined`: nobody can tell. */
  inspect(): Promise<LockStatus | undefined>;
  /** Monotonic ms. */
  readonly since: number;
  /** The token of the holder in this process that was seen last. */
  holder?: bigint | undefined;
  readonly gaveUp: AbortController;
}

/** The transactions of this process that wait, by their pools. */
const waiting = new WeakMap<object, Set<WaitingTransaction>>();
let isWarned = false;

/**
 * Calls `take` while its transaction counts as waiting. When all connections of the pool wait for locks, nobody else gets one: dlock warns of that, and
 * rejects the last one that waits for a holder in this very process, which may need a connection to come to its end.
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
  const timer = all.size < pool.size ? undefined : setInterval(() => void lookAt([...all], pool), patience);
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
  // Where others come and go, each has its turn.
  if (last === undefined || all.length < size || !isFull() || monotonicNow() - last.since < patience) return;
  const message = `all ${size} connections of a pool are in transactions that wait for locks, such as "${last.key}": nothing else gets one, not even a holder that needs one to come to its end. Take the lock before the connection, by lockedTransaction`;
  if (!isWarned) {
    process.emitWarning(message, {
      type: "DlockWarning",
      code: "DLOCK_CONNECTIONS_TAKEN",
      detail: helpUrl("CONNECTIONS_TAKEN"),
    });
  }
  isWarned = true;
  const status = await last.inspect().catch(() => undefined);
  // The label that holders have by default.
  const holder = status?.holders.find(({ owner }) => owner === `${hostname()}:${process.pid}`)?.fencingToken;
  const isSame = holder !== undefined && holder === last.holder;
  last.holder = holder;
  if (!isSame) return;
  last.gaveUp.abort(new LockBackendError(message, { key: last.key, retryable: true, noEffect: true }));
}
