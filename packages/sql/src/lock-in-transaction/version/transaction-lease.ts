import { recordDirectLock, shareLeases } from "./companion-leases.js";
import { Heartbeat } from "../steps/heartbeat.js";
import { LeasePinning } from "./lease-pinning.js";
import { createBackoff, type TransactionWait, retryUntilAcquired } from "../steps/lock-attempts.js";
import { tryLockDirectly } from "../steps/direct-lock.js";
import { notifyOnCommit, TransactionPin } from "./transaction-pin.js";
import { findSchema } from "../steps/table-schema.js";
import type { TransactionRunner } from "../../executors/transaction-runner.js";

/**
 * Implements the `version` strategy in a transaction. The transaction locks the row of the free lease, which excludes
 * all other claims until it ends. If it cannot lock the row, or would then not see the previous holder's commits, a
 * companion connection acquires the lease and the transaction pins it.
 */
export async function lockLease(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { family } = trx;
  const { inTransactionLocks } = family;
  const find = async (deadline: number) => {
    if (inTransactionLocks === undefined || (await trx.strictIsolation()) !== undefined) return undefined;
    const schema = await findSchema(trx, wait, wait.table, () => shareLeases(trx, wait), deadline);
    return inTransactionLocks.lease(trx.tableIn(schema, wait.table), String(family.stored(wait.key)));
  };
  if (inTransactionLocks !== undefined && (await tryLockDirectly(trx, wait, find))) {
    recordDirectLock(trx, wait);
    await notifyOnCommit(trx, wait);
  } else {
    await pinLease(trx, wait);
  }
}

async function pinLease(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { key, table } = wait;
  const { singleWriter } = trx.family;
  const { value: leases, release } = shareLeases(trx, wait);
  const pin = new TransactionPin(trx, wait, leases);
  // On SQLite, an earlier lock has made this transaction the only writer. No other connection can acquire a lease now,
  // not even the companion, so it is enough to check that the key is free.
  if (singleWriter !== undefined && pin.hasPinnedAnyKey) {
    const tryAcquire = async (deadline: number) => {
      const isHeld = await pin.repinIfHeld(deadline);
      if (isHeld) return true;
      const schema = await leases.locate(deadline);
      await singleWriter.takeWriteLock(await trx.client.acquireConnection(), trx.tableIn(schema, table), deadline);
      return (await trx.count(singleWriter.findHolder(table), [key])) === 0;
    };
    await retryUntilAcquired(wait, tryAcquire, createBackoff()).finally(release);
    return;
  }
  const pinning = new LeasePinning(trx, wait, leases, pin);
  const heartbeat = new Heartbeat(trx);
  try {
    await retryUntilAcquired(
      wait,
      (deadline) => pinning.tryAcquire(deadline),
      (signal) => heartbeat.during((stopSignal) => pinning.waitTurn(stopSignal), signal),
    );
  } finally {
    void pinning.leave().then(release);
  }
}
