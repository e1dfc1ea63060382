import { monotonicNow } from "@dlock/core/adapter";
import type { TransactionRowStatements } from "../families/contract/statements/lock-rows.js";
import { putSchema } from "../families/tables/schema-prefix.js";
import { hasCode } from "../families/transport/error-code.js";
import { noOpenTransactionError } from "./executors/knex.js";
import { Heartbeat } from "./heartbeat.js";
import { mustStop, createBackoff, type TransactionWait, retryUntilAcquired } from "./lock-attempts.js";
import { lockDirectly } from "./direct-lock.js";
import { mayBlock } from "./row-wait.js";
import { resourceName, type SharedResource, shareResource } from "./shared-resource.js";
import { findSchema } from "./table-schema.js";
import type { TransactionRunner } from "./transaction-runner.js";
import { CompanionRows, type Probe } from "./companion-rows.js";

/**
 * Each new statement joins the end of the server's queue, so the waits double until one is long enough to reach the
 * front. They stay short for a caller that can abort, because a waiting statement delays the transaction's rollback.
 */
const firstBlockMs = 1_000;
/** Waits are multiples of this, because some libraries keep a prepared statement for each distinct text. */
const blockStepMs = 50;

/** The rows that each transaction has locked, as the resource name followed by the key. */
const lockedRows = new WeakMap<object, Set<string>>();

/** Implements the `for-update` strategy in a transaction. It locks the same row as the provider, in the same way. */
export async function lockRow(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { source, family } = trx;
  const { inTransactionLocks } = family;
  const sql = source.family.lockRows(wait.table);
  const share = () => shareResource(trx, resourceName("for-update", wait), () => new CompanionRows(source, wait, sql));
  if (sql.inTransaction !== undefined) return lockWithCompanion(trx, wait, sql.inTransaction, share());
  if (inTransactionLocks === undefined) throw new Error("unreachable: every server can lock a row in a transaction");
  await lockDirectly(trx, wait, async (deadline) => {
    const schema = await findSchema(trx, wait, sql.name, share, deadline);
    return inTransactionLocks.row(
      trx.tableIn(schema, sql.name),
      String(family.stored(wait.key)),
      sql.turnstileOf?.(wait.key) ?? "",
    );
  });
}

/**
 * Waits in the server's queue for the row, so that newcomers cannot overtake. It polls instead if the server is
 * configured to roll back the whole transaction on a lock wait timeout.
 */
async function lockWithCompanion(
  trx: TransactionRunner,
  wait: TransactionWait,
  sql: TransactionRowStatements,
  { value: rows, release }: SharedResource<CompanionRows>,
): Promise<void> {
  const name = resourceName("for-update", wait) + wait.key;
  const lockedByTransaction = lockedRows.get(trx.outermost) ?? new Set();
  lockedRows.set(trx.outermost, lockedByTransaction);
  const isNew = !lockedByTransaction.has(name);
  let hasBlocked = false;
  let maxBlockMs = firstBlockMs;
  let probe: Probe | undefined;
  const attempt = async (deadline: number) => {
    // Skip the check for a row that this transaction has already locked, because the companion would see it as taken.
    const isOwn = lockedByTransaction.has(name);
    if (isOwn) await rows.ensure(wait.key, sql, deadline);
    probe = isOwn ? { state: "own" } : await rows.ensureAndProbe(wait, sql, deadline);
    const { state } = probe;
    // Some libraries use one object for consecutive transactions, so an "own" row may have another holder by now.
    const blockMs = state === "free" ? 0 : Math.min(maxBlockMs, await allowedBlockMs(trx, wait, deadline));
    hasBlocked = blockMs > 0;
    if (hasBlocked && !wait.isAbortable) maxBlockMs *= 2;
    if (state === "held" && !hasBlocked) return false;
    const statement = hasBlocked ? sql.wait(blockMs) : sql.take;
    if (mustStop(wait, deadline)) return false;
    try {
      const text = putSchema(statement, trx.family.quote(rows.schema)).replace(":key", "?");
      const isTaken = (await trx.count(text, [trx.family.stored(wait.key)])) > 0;
      if (isTaken) lockedByTransaction.add(name);
      return isTaken;
    } catch (error) {
      // Another transaction locked the row first.
      if (!hasCode(error, sql.locked)) throw error;
      if (!wait.signal?.aborted) await trx.checkOpen(wait.key);
      return false;
    }
  };
  const verifyLock = async (): Promise<void> => {
    // After an abort, the connection may already serve another transaction.
    if (wait.signal?.aborted) throw wait.signal.reason;
    // `isOpen` alone may answer from the previous reply.
    await trx.count("SELECT 1");
    if (!(await trx.isOpen())) throw noOpenTransactionError();
  };
  try {
    const [heartbeat, backoff] = [new Heartbeat(trx), createBackoff()];
    await retryUntilAcquired(wait, attempt, async (signal) => {
      if (!hasBlocked) await heartbeat.during(backoff, signal);
    });
    if (isNew) await rows.recordHolder(wait.key, probe?.clock, verifyLock);
  } finally {
    release();
  }
}

/** Resolves with how long the next statement may wait for the row, or with 0 if it must not wait. */
async function allowedBlockMs(trx: TransactionRunner, wait: TransactionWait, deadline: number): Promise<number> {
  if (wait.waitTimeout === 0 || mustStop(wait, deadline) || !(await mayBlock(trx))) return 0;
  const remainingMs = Math.max(0, deadline - monotonicNow());
  return Math.floor(remainingMs / blockStepMs) * blockStepMs;
}
