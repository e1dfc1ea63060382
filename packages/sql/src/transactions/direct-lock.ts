import { LockConfigError } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import type { InTransactionLock } from "../families/contract/transaction-family.js";
import { numericLockId } from "../lock/connection-locks/numeric-key.js";
import { isReaderGroup } from "../lock/leases/holder-group.js";
import { corruptRow } from "../families/tables/corrupt-row.js";
import { createBackoff, type TransactionWait, retryUntilAcquired } from "./lock-attempts.js";
import type { TransactionRunner } from "./transaction-runner.js";
import { maxSweepWaitMs } from "../lock/leases/sweep.js";

/**
 * The length of the first wait on the server. It starts short and doubles, because an aborted call leaves its current
 * wait running.
 */
const firstWaitMs = 200;
const maxLeasePollMs = 50;

/**
 * Acquires a lock directly on the transaction's connection, and also waits there, because the application may have no
 * other connection left.
 *
 * Resolves with false if the caller must acquire the lock in another way. That happens if `find` returns no lock, if
 * the server cannot wait on behalf of the transaction, or if readers hold the lock and need to be told that a writer is
 * waiting.
 */
export async function tryLockDirectly(
  trx: TransactionRunner,
  wait: TransactionWait,
  find: (deadline: number) => Promise<InTransactionLock | undefined>,
): Promise<boolean> {
  const { key, table, waitTimeout, signal } = wait;
  let lock: InTransactionLock | undefined;
  let isPossible = true;
  let isLeased = false;
  let waitSliceMs = firstWaitMs;
  const attempt = async (deadline: number) => {
    lock ??= await find(deadline);
    isPossible = lock !== undefined;
    if (lock === undefined) return true;
    const { take, values, prepare } = lock;
    // Send nothing after an abort, because the connection may already be in another transaction.
    const tryAcquire = async () => !signal?.aborted && (await trx.count(take, values)) > 0;
    if (await tryAcquire()) return true;
    const remainingMs = waitTimeout === 0 ? 1 : Math.ceil(deadline - monotonicNow());
    if (signal?.aborted || remainingMs <= 0) return false;
    const [name = "", gate = ""] = values;
    const [state] = await trx.rows(prepare, [name, gate, String(remainingMs), String(waitSliceMs)]);
    const { holder, odd } = state ?? {};
    if (odd === "version" || odd === "expires") throw corruptRow(table, key, odd);
    isPossible = state !== undefined && !isReaderGroup(String(holder));
    if (!isPossible) return true;
    isLeased = holder !== null && holder !== undefined;
    if (isLeased) return false;
    if (waitTimeout === 0 && (await isBeingSwept(trx, wait, lock))) {
      await trx.rows(prepare, [name, gate, String(maxSweepWaitMs), String(maxSweepWaitMs)]);
    }
    if (signal?.aborted) return false;
    waitSliceMs *= 2;
    await trx.count(lock.wait);
    return tryAcquire();
  };
  // A held lease has no row lock to wait for. The client times the polls, because `pg_sleep` follows the wall clock: if
  // that were set back, the connection would stay busy for that long, and could not even roll back.
  const pause = createBackoff(maxLeasePollMs);
  await retryUntilAcquired(wait, attempt, async (stop) => {
    if (isLeased) await pause(stop);
  });
  return isPossible;
}

/** Whether only a sweep is in the way, for which even a single attempt waits. It is false after an abort. */
async function isBeingSwept(
  trx: TransactionRunner,
  { signal }: TransactionWait,
  { sweepChecks }: InTransactionLock,
): Promise<boolean> {
  if (sweepChecks === undefined) return false;
  for (const sql of sweepChecks) {
    if (signal?.aborted || (await trx.count(sql)) === 0) return false;
  }
  return !signal?.aborted;
}

/**
 * Acquires a lock that only the transaction's own connection can take. If the server cannot wait for it, this falls
 * back to polling.
 */
export async function lockDirectly(
  trx: TransactionRunner,
  wait: TransactionWait,
  find: (deadline: number) => Promise<InTransactionLock>,
): Promise<void> {
  let lock: InTransactionLock | undefined;
  const check = async (deadline: number) => {
    const level = await trx.strictIsolation();
    if (level !== undefined) {
      throw new LockConfigError(
        "trx",
        level,
        "a transaction at READ COMMITTED, because this strategy waits inside the transaction",
      );
    }
    lock = await find(deadline);
    return lock;
  };
  if (await tryLockDirectly(trx, wait, check)) return;
  await retryUntilAcquired(
    wait,
    async () => lock !== undefined && (await trx.count(lock.take, lock.values)) > 0,
    createBackoff(),
  );
}

/**
 * Implements the `advisory` strategy in a transaction. It takes the same advisory lock as the provider, but with
 * transaction scope.
 */
export async function lockAdvisory(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { inTransactionLocks } = trx.family;
  const { keys, table, key } = wait;
  const id = keys === "numeric" ? numericLockId(table, key) : trx.server?.advisoryLocks.idOf(table, key);
  if (inTransactionLocks !== undefined && id !== undefined) {
    return lockDirectly(trx, wait, async () => inTransactionLocks.advisory(id));
  }
  const accepted =
    "another strategy: MySQL and MariaDB release a GET_LOCK lock when the connection ends, not when the transaction ends";
  throw new LockConfigError("strategy", "advisory", accepted, key);
}
