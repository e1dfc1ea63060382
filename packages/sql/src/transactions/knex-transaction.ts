import { LockConfigError } from "@dlock/core";
import { endedEarlyError, rolledBackError } from "./commit-check.js";
import { serverFamilyOf } from "../client/families.js";
import type { ApplicationTransaction } from "./executors/knex.js";
import { TransactionRunner } from "./transaction-runner.js";

/** A knex transaction that was started without a callback, so the caller must commit it or roll it back. */
interface OpenTransaction extends ApplicationTransaction {
  readonly client: { readonly driverName?: string | undefined };
  commit(): Promise<unknown>;
  rollback(): Promise<unknown>;
}

interface KnexInstance {
  transaction(scope: undefined, config: object): Promise<OpenTransaction>;
}

/**
 * Runs `scope` in a knex transaction with the semantics of other libraries: it rolls back if `scope` rejects, and
 * resolves only when the server has confirmed the COMMIT.
 */
export async function runInKnexTransaction(
  knex: unknown,
  scope: (trx: never) => Promise<void>,
  config: object | undefined,
  key: string,
): Promise<void> {
  // Without a callback, knex resolves with the transaction object.
  const trx = await (knex as KnexInstance).transaction(undefined, { ...config });
  try {
    await scope(trx as never);
  } catch (error) {
    // Ignore a failed rollback. The scope's error is more useful, and the server ends the transaction when the
    // connection closes.
    if (!trx.isCompleted()) await trx.rollback().catch(() => {});
    throw error;
  }
  await commit(trx, key);
}

/** The equivalent of `checkCommittable` for a transaction from `runInKnexTransaction`. */
export async function checkKnexCommittable(value: unknown, key: string): Promise<void> {
  const trx = value as OpenTransaction;
  if (trx.isCompleted()) {
    const accepted = "a task that leaves COMMIT and ROLLBACK to lockedTransaction";
    const message =
      "The task committed or rolled back the transaction itself. Leave COMMIT and ROLLBACK to lockedTransaction.";
    throw new LockConfigError("trx", "ended by the task", accepted, undefined, undefined, message);
  }
  // Skip the check if the server never ends a transaction on its own, or if dlock does not know the driver.
  if (serverFamilyOf(trx.client.driverName)?.transactions.isOpen === undefined) return;
  const isOpen = await new TransactionRunner(trx).isOpen().catch((error: unknown) => {
    throw rolledBackError(key, error);
  });
  if (!isOpen) throw endedEarlyError(key);
}

/** Resolves only when the server has confirmed the COMMIT. knex's own `commit` also resolves on a dead connection. */
async function commit(trx: OpenTransaction, key: string): Promise<void> {
  const [ended, outcome] = await Promise.allSettled([trx.commit(), trx.executionPromise]);
  if (outcome.status === "rejected") throw outcome.reason;
  // If a statement in the transaction failed, PostgreSQL replies to COMMIT with the tag ROLLBACK and no error.
  if (ended.status === "fulfilled" && tagOf(ended.value) === "ROLLBACK") throw rolledBackError(key);
}

/** Returns the command tag of a PostgreSQL reply. */
function tagOf(reply: unknown): unknown {
  return (reply as { readonly response?: { readonly command?: unknown } } | undefined)?.response?.command;
}
