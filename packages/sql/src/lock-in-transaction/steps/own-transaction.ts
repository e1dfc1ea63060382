// A call must know the keys that its transaction has locked, also in savepoints, or it would wait for that transaction.
// It must not know those of earlier transactions, which would pile up on a long-lived connection.
import { Checkout } from "../../executors/connection-transaction.js";
import type { TransactionRunner } from "../../executors/transaction-runner.js";
import type { SqlExecutor } from "../../families/contract/sql-executor.js";
import { createBackoff, mustStop, retryUntilAcquired, type WaitLimits } from "./lock-attempts.js";
import { forgetKeysIfEnded } from "./read-counters.js";
import { transactionState } from "./state.js";

/** Brings the executor's `transaction` up to date. */
export async function identifyTransaction(executor: SqlExecutor, wait: WaitLimits): Promise<void> {
  // A transaction may have begun since the executor was last used.
  if (executor.transaction === undefined) await executor.checkTransaction?.();
  if (executor.identifyTransaction === undefined) return;
  const attempt = async (): Promise<boolean> => {
    await executor.identifyTransaction?.();
    return true;
  };
  await retryUntilAcquired(wait, attempt, createBackoff());
}

/** Asks the server whether the last call on a mysql2 connection was in this transaction, unless there was none. */
export async function forgetEarlierTransactions(trx: TransactionRunner, wait: WaitLimits): Promise<void> {
  const state = transactionState(trx);
  const mayHaveEnded = state.isUsed && trx.outermost instanceof Checkout;
  state.isUsed = true;
  if (!mayHaveEnded) return;
  const attempt = async (deadline: number): Promise<boolean> => {
    const isStopped = (): boolean => mustStop(wait, deadline);
    await forgetKeysIfEnded(trx, isStopped);
    return !isStopped();
  };
  await retryUntilAcquired(wait, attempt, createBackoff());
}
