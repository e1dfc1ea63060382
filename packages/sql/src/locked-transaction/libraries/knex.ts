import { LockConfigError } from "@dlock/core";
import { checkFields } from "@dlock/core/adapter";
import { serverFamilyOf } from "../../client/families.js";
import type { KnexClient } from "../../families/contract/knex-client.js";
import { endedEarlyError, probeFailure, rolledBackError } from "../commit-check.js";
import { outermostOf } from "../../executors/knex-outermost.js";
import type { ApplicationTransaction } from "../../executors/knex.js";
import { checkNestingAllowed } from "../nesting.js";
import { TransactionRunner } from "../../executors/transaction-runner.js";
import { hasMethods, type Library, type Scope, type Transaction } from "./library.js";
import { hasCode } from "../../families/transport/error-code.js";

interface KnexTransaction extends ApplicationTransaction {
  readonly client: KnexClient & {
    readonly dialect?: string;
    on?(event: string, listener: (detail: { readonly sql?: string }) => void): unknown;
  };
  commit(value?: unknown): Promise<unknown>;
  rollback(): Promise<unknown>;
}

interface Knex {
  readonly client?: unknown;
  readonly isTransaction?: boolean;
  transaction(scope: undefined, config: object): Promise<KnexTransaction>;
}

/** The transactions that dlock commits itself. PostgreSQL's reply to that COMMIT saves them a probe. */
const ownTransactions = new WeakSet<object>();

/** The transactions of wrappers, each with the reply to its COMMIT once that has been sent. */
const commitReplies = new WeakMap<object, Promise<unknown> | undefined>();

/** The transactions of wrappers in which no statement can have caused a rollback. If one has ended, DDL committed it. */
const withoutRollback = new WeakSet<object>();
const committedByDdl = new WeakSet<object>();
/** MySQL's errors that can roll back a transaction: a changed row, lock timeouts, a full lock table and a deadlock. */
const rollbackCodes = [1020, 1205, 3572, 1206, 1213];

export const knex: Library = {
  asDatabase(db, options, key) {
    if (typeof db !== "function" || !hasMethods<Knex>(db, "transaction") || db.client === undefined) return undefined;
    if (db.isTransaction) checkNestingAllowed("knex");
    checkFields("transaction", options ?? {}, ["isolationLevel", "readOnly"]);
    return { begin: (scope) => runInTransaction(db, scope, options, key) };
  },

  asTransaction(trx) {
    const transaction = asKnexTransaction(trx);
    if (transaction?.isSavepoint === false && !ownTransactions.has(trx)) recordCommit(trx as KnexTransaction);
    return transaction;
  },
};

/** Behind a wrapper, the task may commit. knex does not record whether a transaction ended that way or rolled back. */
function recordCommit(trx: KnexTransaction): void {
  if (commitReplies.has(trx)) return;
  commitReplies.set(trx, undefined);
  watchForRollback(trx);
  const send = trx.commit.bind(trx);
  trx.commit = (value) => {
    const isFirstEnd = !trx.isCompleted();
    const reply = send(value);
    if (isFirstEnd) commitReplies.set(trx, reply);
    return reply;
  };
}

function watchForRollback(trx: KnexTransaction): void {
  if (trx.client.on === undefined) return;
  withoutRollback.add(trx);
  trx.client.on("query-error", (error) => {
    if (hasCode(error, rollbackCodes)) withoutRollback.delete(trx);
  });
  trx.client.on("query", ({ sql = "" }) => {
    // A stored procedure can roll back without an error.
    if (/(^|;|\*\/)\s*(call|rollback(?!\s+to\b))\b/im.test(sql)) withoutRollback.delete(trx);
  });
}

/** Recognizes a knex transaction, also for the libraries that are built on knex. */
export function asKnexTransaction(trx: object): Transaction | undefined {
  if (!hasMethods<KnexTransaction>(trx, "isCompleted") || trx.executionPromise === undefined) return undefined;
  return {
    isSavepoint: outermostOf(trx).transaction !== trx.client,
    isOpen: () => !trx.isCompleted(),
    checkCommittable: (key) => checkCommittable(trx, key),
    hasCommittedEarly: () => trx.isCompleted() || committedByDdl.has(trx),
    // knex's `commit` resolves even if the COMMIT fails, so Lucid and wrappers that call it report a success.
    async confirmCommit(key) {
      if (trx.isCompleted()) await confirm(trx, commitReplies.get(trx), key);
    },
  };
}

/**
 * Runs `scope` in a knex transaction with the semantics of other libraries: it rolls back if `scope` rejects, and
 * resolves only when the server has confirmed the COMMIT.
 */
async function runInTransaction(db: Knex, scope: Scope, config: object | undefined, key: string): Promise<void> {
  // Without a callback, knex resolves with the transaction object.
  const trx = await db.transaction(undefined, { ...config });
  if (!db.isTransaction) ownTransactions.add(trx);
  try {
    await scope(trx);
  } catch (error) {
    // Ignore a failed rollback. The scope's error is more useful, and the server ends the transaction when the
    // connection closes.
    if (!trx.isCompleted()) await trx.rollback().catch(() => {});
    throw error;
  }
  await confirm(trx, trx.commit(), key);
}

async function checkCommittable(trx: KnexTransaction, key: string): Promise<void> {
  if (commitReplies.get(trx) !== undefined) return;
  if (trx.isCompleted()) {
    const accepted = "a task that leaves COMMIT and ROLLBACK to lockedTransaction";
    const message =
      "The task committed or rolled back the transaction itself. Leave COMMIT and ROLLBACK to lockedTransaction.";
    throw new LockConfigError({ field: "trx", value: "ended by the task", accepted, message });
  }
  const isOpen = await probe(trx).catch((error: unknown) => {
    throw probeFailure(key, error);
  });
  if (isOpen) return;
  if (!withoutRollback.has(trx)) throw endedEarlyError(key);
  committedByDdl.add(trx);
}

/** Resolves with false if the server has ended the transaction, and rejects if PostgreSQL has aborted it. */
async function probe(trx: KnexTransaction): Promise<boolean> {
  const { client } = trx;
  if (client.dialect === "postgresql" && !ownTransactions.has(trx)) {
    await client.query(await client.acquireConnection(), { sql: "SELECT 1", bindings: [] });
  }
  // Skip the check if the server never ends a transaction on its own, or if dlock does not know the driver.
  if (serverFamilyOf(client.driverName)?.transactions.isOpen === undefined) return true;
  return new TransactionRunner(trx).isOpen();
}

/** Resolves only when the server has confirmed the COMMIT. knex's own `commit` also resolves on a dead connection. */
async function confirm(trx: KnexTransaction, reply: Promise<unknown> | undefined, key: string): Promise<void> {
  const [ended, outcome] = await Promise.allSettled([reply, trx.executionPromise]);
  if (outcome.status === "rejected") throw outcome.reason;
  // If a statement in the transaction failed, PostgreSQL replies to COMMIT with the tag ROLLBACK and no error.
  if (ended.status === "fulfilled" && tagOf(ended.value) === "ROLLBACK") throw rolledBackError(key);
}

/** Returns the command tag of a PostgreSQL reply. */
function tagOf(reply: unknown): unknown {
  return (reply as { readonly response?: { readonly command?: unknown } } | undefined)?.response?.command;
}
