import { monotonicNow, withDeadline } from "@dlock/core/adapter";
import { resolveSettings } from "../config/options.js";
import { defaultDeadline, TokenTable } from "../lock/connection-locks/token-table.js";
import type { LockRowStatements } from "../families/contract/statements/lock-rows.js";
import { TableLocation } from "../client/database/table-location.js";
import { Connector } from "../client/connector.js";
import type { ServerSource } from "../client/server-source.js";
import { putSchema } from "../families/tables/schema-prefix.js";
import { storedKey } from "../families/tables/stored-key.js";
import { hasCode } from "../families/transport/error-code.js";
import { Heartbeat } from "./heartbeat.js";
import { mustStop, createBackoff, type TransactionWait, retryUntilAcquired, noReplyError } from "./lock-attempts.js";
import { lockDirectly } from "./direct-lock.js";
import { RowWait } from "./row-wait.js";
import { resourceName, type SharedResource, shareResource } from "./shared-resource.js";
import { findSchema } from "./table-schema.js";
import type { TransactionRunner } from "./transaction-runner.js";

const recordHolderTimeoutMs = 1_000;

/** The rows that each transaction has locked, as the resource name followed by the key. */
const lockedRows = new WeakMap<object, Set<string>>();

/** Implements the `for-update` strategy in a transaction. It locks the same row as the provider, in the same way. */
export async function lockRow(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { source, family } = trx;
  const { inTransactionLocks } = family;
  const sql = source.family.lockRows(wait.table);
  const share = () => shareResource(trx, resourceName("for-update", wait), () => new CompanionRows(source, wait, sql));
  if (inTransactionLocks === undefined) return lockByPolling(trx, wait, sql, share());
  await lockDirectly(trx, wait, async (deadline) => {
    const schema = await findSchema(trx, wait, sql.name, share, deadline);
    return inTransactionLocks.row(
      trx.tableIn(schema, sql.name),
      String(family.stored(wait.key)),
      sql.gateOf?.(wait.key) ?? "",
    );
  });
}

/**
 * Polls with NOWAIT instead of blocking, because MySQL and MariaDB can be configured to roll back the whole transaction
 * on a lock wait timeout.
 */
async function lockByPolling(
  trx: TransactionRunner,
  wait: TransactionWait,
  sql: LockRowStatements,
  { value: rows, release }: SharedResource<CompanionRows>,
): Promise<void> {
  const name = resourceName("for-update", wait) + wait.key;
  const lockedByTransaction = lockedRows.get(trx.outermost) ?? new Set();
  lockedRows.set(trx.outermost, lockedByTransaction);
  const { sql: take = "", locked = [] } = sql.takeInTransaction ?? {};
  const isNew = !lockedByTransaction.has(name);
  const rowWait = new RowWait(trx, wait);
  const attempt = async (deadline: number) => {
    // Ensure the row on every attempt, because the sweep deletes old rows. Locking a missing row would take a gap lock
    // and block other sessions from inserting it.
    const schema = await rows.locate(deadline, wait.key);
    const toSql = (statement: string) => putSchema(statement, trx.family.quote(schema)).replace(":key", "?");
    const key = [trx.family.stored(wait.key)];
    // Skip the check for a row that this transaction has already locked, because the companion would see it as taken.
    if (!lockedByTransaction.has(name) && !(await rows.isFree(wait.key, deadline))) {
      if (!rowWait.isDue || !(await rowWait.run(toSql(sql.wait.exclusive), key))) return false;
      lockedByTransaction.add(name);
      return true;
    }
    if (mustStop(wait, deadline)) return false;
    try {
      const isTaken = (await trx.count(toSql(take), key)) > 0;
      if (isTaken) lockedByTransaction.add(name);
      return isTaken;
    } catch (error) {
      // Another transaction locked the row first.
      if (!hasCode(error, locked)) throw error;
      await trx.checkOpen(wait.key);
      return false;
    }
  };
  try {
    const [heartbeat, backoff] = [new Heartbeat(trx), createBackoff()];
    await retryUntilAcquired(wait, attempt, (signal) => heartbeat.during(backoff, signal));
    if (isNew) await rows.recordHolder(wait.key);
  } finally {
    release();
  }
}

/**
 * Inserts lock rows on a companion connection. A row inserted inside the transaction would block all other sessions
 * until it ends.
 */
class CompanionRows {
  readonly #location: TableLocation;
  readonly #tokens: TokenTable;
  readonly #sql: LockRowStatements;
  readonly #ensuring = new Map<string, Promise<void>>();

  constructor(source: ServerSource, { table, schema }: TransactionWait, sql: LockRowStatements) {
    this.#location = new TableLocation(source, resolveSettings({ table, schema }));
    this.#tokens = new TokenTable(new Connector(source), this.#location, [sql]);
    this.#sql = sql;
  }

  /** Makes sure that the key's row exists, and resolves with the table's schema. */
  async locate(deadline: number, key: string): Promise<string> {
    const inserting = () => this.#ensure(key);
    await withDeadline(inserting, deadline, () => noReplyError(key), { background: false });
    return this.#location.schema;
  }

  /**
   * Inserts the row if it is missing. Concurrent calls for a key share one insert, because on MySQL a second insert
   * would block on the transaction that locks the new row. Each caller applies its own deadline.
   */
  #ensure(key: string): Promise<void> {
    const inFlight = this.#ensuring.get(key);
    if (inFlight !== undefined) return inFlight;
    const ensuring = this.#insert(key, defaultDeadline()).finally(() => this.#ensuring.delete(key));
    this.#ensuring.set(key, ensuring);
    return ensuring;
  }

  /**
   * Issues a token, because `inspect` shows the last token's owner as the holder. Never rejects, because the lock does
   * not depend on it.
   */
  async recordHolder(key: string): Promise<void> {
    const holder = { key, claim: "", owner: "a transaction" };
    await this.#tokens.nextToken(holder, monotonicNow() + recordHolderTimeoutMs).catch(() => {});
  }

  /** Whether the row exists and is not locked. */
  async isFree(key: string, deadline: number): Promise<boolean> {
    const bindings = { key: storedKey(key) };
    return (await this.#tokens.query(this.#sql.take.exclusive, bindings, deadline)).rows.length > 0;
  }

  async #insert(key: string, deadline: number): Promise<void> {
    const bindings = { key: storedKey(key) };
    if ((await this.#tokens.query(this.#sql.find, bindings, deadline)).rows.length > 0) return;
    await this.#tokens.query(this.#sql.insert, bindings, deadline).catch((error: unknown) => {
      if (!hasCode(error, this.#sql.insertConflicts)) throw error;
    });
  }

  close(): Promise<void> {
    return this.#tokens.leases.table.close();
  }
}
