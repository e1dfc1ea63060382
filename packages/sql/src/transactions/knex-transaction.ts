import { LockConfigError } from "@dlock/core";
import { endedEarly, rolledBack } from "./commit-check.js";
import { serverFamilyOf } from "../client/families.js";
import type { ApplicationTransaction } from "./executors/knex.js";
import { TransactionRunner } from "./transaction-runner.js";

/** A transaction of knex that was begun without a scope, so that whoever began it ends it. */
interface OpenTransaction extends ApplicationTransaction {
  readonly client: { readonly driverName?: string | undefined };
  commit(): Promise<unknown>;
  rollback(): Promise<unknown>;
}

interface Begins {
  transaction(scope: undefined, config: object): Promise<OpenTransaction>;
}

/** Calls `scope` in a transaction of a knex, as other libraries do: it rolls back when `scope` rejects, and resolves when the COMMIT is confirmed. */
export async function inKnex(
  knex: unknown,
  scope: (trx: never) => Promise<void>,
  config: object | undefined,
  key: string,
): Promise<void> {
  // Without a scope, knex resolves with the transaction itself.
  const trx = await (knex as Begins).transaction(undefined, { ...config });
  try {
    await scope(trx as never);
  } catch (error) {
    // The error of the scope says more. Without a rollback, the server ends the transaction with its connection.
    if (!trx.isCompleted()) await trx.rollback().catch(() => {});
    throw error;
  }
  await commit(trx, key);
}

/** As `checkCommittable`, for a transaction that `inKnex` has begun. */
export async function checkKnex(given: unknown, key: string): Promise<void> {
  const trx = given as OpenTransaction;
  if (trx.isCompleted()) {
    const accepted = "a task that leaves COMMIT and ROLLBACK to lockedTransaction";
    throw new LockConfigError("trx", "ended by the task", accepted);
  }
  // It may be one that only its knex knows.
  if (serverFamilyOf(trx.client.driverName)?.transactions.isOpen === undefined) return;
  const isOpen = await new TransactionRunner(trx).isOpen().catch((error: unknown) => {
    throw rolledBack(key, error);
  });
  if (!isOpen) throw endedEarly(key);
}

/** Resolves when the server has confirmed the COMMIT: knex's own `commit` resolves on a dead connection as well. */
async function commit(trx: OpenTransaction, key: string): Promise<void> {
  const [ended, outcome] = await Promise.allSettled([trx.commit(), trx.executionPromise]);
  if (outcome.status === "rejected") throw outcome.reason;
  // PostgreSQL answers this, without an error, if a statement of the transaction had failed.
  if (ended.status === "fulfilled" && tagOf(ended.value) === "ROLLBACK") throw rolledBack(key);
}

/** Returns the command tag of an answer of PostgreSQL. */
function tagOf(reply: unknown): unknown {
  return (reply as { readonly response?: { readonly command?: unknown } } | undefined)?.response?.command;
}
