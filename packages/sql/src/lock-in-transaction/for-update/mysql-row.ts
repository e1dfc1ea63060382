import { LockBackendError, type Signal } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import {
  isWaitHarmless,
  mysqlLockRows,
  rowStaysLocked,
  type MysqlLockRows,
} from "../../families/mysql/statements/lock-rows.js";
import { putSchema } from "../../families/tables/schema-prefix.js";
import { hasCode } from "../../families/transport/error-code.js";
import { noOpenTransactionError } from "../../executors/knex.js";
import { Heartbeat } from "../steps/heartbeat.js";
import { mustStop, createBackoff, type TransactionWait, retryUntilAcquired } from "../steps/lock-attempts.js";
import { resourceName } from "../steps/shared-resource.js";
import type { TransactionRunner } from "../../executors/transaction-runner.js";
import { type CompanionRows, type Probe, shareRows } from "./companion-rows.js";
import { transactionState } from "../steps/state.js";

/**
 * Each new statement joins the end of the server's queue, so the waits double until one is long enough to reach the
 * front. They stay short for a caller that can abort, because a waiting statement delays the transaction's rollback.
 */
const firstBlockMs = 1_000;
/** Waits are multiples of this, because some libraries keep a prepared statement for each distinct text. */
const blockStepMs = 50;
/** Replaces NOWAIT where that is not safe. It is long enough that a busy server does not make a free row look held. */
const briefBlockMs = 200;

/** Implements `for-update` in a transaction on MySQL and MariaDB. It locks the same row as the provider. */
export async function lockMysqlRow(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { value: rows, release } = shareRows(trx, wait);
  try {
    await new RowAcquisition(trx, wait, rows).run();
  } finally {
    release();
  }
}

/**
 * Waits in the server's queue for the row, so that newcomers cannot overtake. It polls instead if a wait that
 * times out could roll back the whole transaction.
 */
class RowAcquisition {
  readonly #trx: TransactionRunner;
  readonly #wait: TransactionWait;
  readonly #sql: MysqlLockRows;
  readonly #rows: CompanionRows;
  readonly #name: string;
  readonly #lockedByTransaction: Set<string>;
  #maxBlockMs = firstBlockMs;
  /** True if the last attempt waited in the server, so the next one needs no backoff. */
  #hasBlocked = false;
  #lastProbe: Probe | undefined;

  constructor(trx: TransactionRunner, wait: TransactionWait, rows: CompanionRows) {
    this.#trx = trx;
    this.#wait = wait;
    this.#sql = mysqlLockRows(wait.table);
    this.#rows = rows;
    this.#name = resourceName("for-update", wait) + wait.key;
    this.#lockedByTransaction = transactionState(trx).lockedRows;
  }

  async run(): Promise<void> {
    const isNew = !this.#lockedByTransaction.has(this.#name);
    const [heartbeat, backoff] = [new Heartbeat(this.#trx), createBackoff()];
    const pause = async (signal: Signal): Promise<void> => {
      if (!this.#hasBlocked) await heartbeat.during(backoff, signal);
    };
    await retryUntilAcquired(this.#wait, (deadline) => this.#attempt(deadline), pause);
    if (isNew) await this.#rows.recordHolder(this.#wait.key, this.#lastProbe?.clock, () => this.#verifyLock());
  }

  async #attempt(deadline: number): Promise<boolean> {
    this.#lastProbe = await this.#probe(deadline);
    const { state } = this.#lastProbe;
    // Some libraries use one object for consecutive transactions, so an "own" row may have another holder by now.
    const allowedMs = state === "free" ? 0 : await allowedBlockMs(this.#trx, this.#wait, deadline);
    const blockMs = Math.min(this.#maxBlockMs, allowedMs);
    this.#hasBlocked = blockMs > 0;
    if (this.#hasBlocked && !this.#wait.isAbortable) this.#maxBlockMs *= 2;
    if (state === "held" && !this.#hasBlocked) return false;
    if (mustStop(this.#wait, deadline)) return false;
    if (this.#hasBlocked) return (await this.#lock(this.#sql.waitInTransaction(blockMs))) === "taken";
    const result = await this.#lock(this.#sql.takeInTransaction);
    if (result !== "no row" || mustStop(this.#wait, deadline)) return result === "taken";
    return (await this.#lock(this.#sql.waitInTransaction(briefBlockMs))) === "taken";
  }

  async #probe(deadline: number): Promise<Probe> {
    if (!this.#lockedByTransaction.has(this.#name)) return this.#rows.ensureAndProbe(this.#wait, this.#sql, deadline);
    // The companion would see a row that this transaction has already locked as taken.
    await this.#rows.ensure(this.#wait.key, this.#sql, deadline);
    return { state: "own" };
  }

  async #lock(statement: string): Promise<"taken" | "held" | "no row"> {
    const trx = this.#trx;
    const { key, signal } = this.#wait;
    try {
      const text = putSchema(statement, trx.family.quote(this.#rows.schema)).replace(":key", "?");
      const isTaken = (await trx.count(text, [trx.family.stored(key)])) > 0;
      if (isTaken) this.#lockedByTransaction.add(this.#name);
      return isTaken ? "taken" : "no row";
    } catch (error) {
      if (trx.family.isBehindSnapshot(error)) throw withSnapshotAdvice(error as LockBackendError);
      // Another transaction locked the row first.
      if (!hasCode(error, rowStaysLocked)) throw error;
      if (!signal?.aborted) await trx.checkOpen(key);
      return "held";
    }
  }

  async #verifyLock(): Promise<void> {
    const { signal } = this.#wait;
    // After an abort, the connection may already serve another transaction.
    if (signal?.aborted) throw signal.reason;
    // `isOpen` alone may answer from the previous reply.
    await this.#trx.count("SELECT 1");
    if (!(await this.#trx.isOpen())) throw noOpenTransactionError();
  }
}

/** With `innodb_snapshot_isolation`, MariaDB refuses to lock a row that was inserted after the snapshot was taken. */
function withSnapshotAdvice({ message, cause, noEffect }: LockBackendError): LockBackendError {
  const advice =
    "With innodb_snapshot_isolation on, take every lock before the transaction's first read, or use READ COMMITTED. At SERIALIZABLE, an earlier write or lock counts as a read";
  return new LockBackendError(`${message}. ${advice}`, { cause, noEffect });
}

/** Resolves with how long the next statement may wait for the row, or with 0 if it must not wait. */
async function allowedBlockMs(trx: TransactionRunner, wait: TransactionWait, deadline: number): Promise<number> {
  if (wait.waitTimeout === 0 || mustStop(wait, deadline) || (await trx.count(isWaitHarmless)) === 0) return 0;
  const remainingMs = Math.max(0, deadline - monotonicNow());
  return Math.floor(remainingMs / blockStepMs) * blockStepMs;
}
