import { monotonicNow, withDeadline } from "@dlock/core/adapter";
import { settingsOf } from "../config/options.js";
import { defaultDeadline, TokenTable } from "../lock/connection-locks/token-table.js";
import type { LockRowStatements } from "../families/contract/statements/lock-rows.js";
import { TableLocation } from "../client/database/table-location.js";
import { Connector } from "../client/connector.js";
import type { ServerSource } from "../client/server-source.js";
import { putSchema } from "../families/tables/schema-prefix.js";
import { storedKey } from "../families/tables/stored-key.js";
import { hasCode } from "../families/transport/error-code.js";
import { Heartbeat } from "./heartbeat.js";
import { isOver, pauses, type TransactionWait, tryUntilTaken, unanswered } from "./lock-attempts.js";
import { lockOnOwn } from "./own-lock.js";
import { RowWait } from "./row-wait.js";
import { resourceName, type SharedResource, shareResource } from "./shared-resource.js";
import { findSchema } from "./table-schema.js";
import type { TransactionRunner } from "./transaction-runner.js";

const maxNamingMs = 1_000;

/** The rows that each transaction has locked, by the name of the store and the key. */
const lockedRows = new WeakMap<object, Set<string>>();

/** The strategy `for-update` in a transaction: the row that its holders lock, locked in the same way. */
export async function lockRow(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { source, family } = trx;
  const { own } = family;
  const sql = source.family.lockRows(wait.table);
  const share = () => shareResource(trx, resourceName("for-update", wait), () => new CompanionRows(source, wait, sql));
  if (own === undefined) return lockAtOnce(trx, wait, sql, share());
  await lockOnOwn(trx, wait, async (deadline) => {
    const schema = await findSchema(trx, wait, sql.name, share, deadline);
    return own.row(trx.tableIn(schema, sql.name), String(family.stored(wait.key)), sql.gateOf?.(wait.key) ?? "");
  });
}

/** Takes the lock where a transaction must not wait for a row: MySQL and MariaDB may be set to roll it back when the wait is over. */
async function lockAtOnce(
  trx: TransactionRunner,
  wait: TransactionWait,
  sql: LockRowStatements,
  { value: rows, release }: SharedResource<CompanionRows>,
): Promise<void> {
  const name = resourceName("for-update", wait) + wait.key;
  const mine = lockedRows.get(trx.outermost) ?? new Set();
  lockedRows.set(trx.outermost, mine);
  const { sql: take = "", locked = [] } = sql.takeInTransaction ?? {};
  const isNew = !mine.has(name);
  const rowWait = new RowWait(trx, wait);
  const attempt = async (deadline: number) => {
    // Each time, since old rows are deleted. To look for a missing row would lock the gap into which others insert it.
    const schema = await rows.locate(deadline, wait.key);
    const ask = (statement: string) => putSchema(statement, trx.family.quote(schema)).replace(":key", "?");
    const key = [trx.family.stored(wait.key)];
    // A row that the transaction has locked is not free for anybody else.
    if (!mine.has(name) && !(await rows.isFree(wait.key, deadline))) {
      if (!rowWait.isDue || !(await rowWait.run(ask(sql.wait.exclusive), key))) return false;
      mine.add(name);
      return true;
    }
    if (isOver(wait, deadline)) return false;
    try {
      const isTaken = (await trx.count(ask(take), key)) > 0;
      if (isTaken) mine.add(name);
      return isTaken;
    } catch (error) {
      // Somebody was faster.
      if (!hasCode(error, locked)) throw error;
      await trx.checkOpen(wait.key);
      return false;
    }
  };
  try {
    const [heartbeat, pause] = [new Heartbeat(trx), pauses()];
    await tryUntilTaken(wait, attempt, (signal) => heartbeat.during(pause, signal));
    if (isNew) await rows.nameHolder(wait.key);
  } finally {
    release();
  }
}

/** Inserts rows beside the transaction: for one that was inserted in it, everybody else would have to wait until it ends. */
class CompanionRows {
  readonly #location: TableLocation;
  readonly #tokens: TokenTable;
  readonly #sql: LockRowStatements;
  readonly #ensuring = new Map<string, Promise<void>>();

  constructor(source: ServerSource, { table, schema }: TransactionWait, sql: LockRowStatements) {
    this.#location = new TableLocation(source, settingsOf({ table, schema }));
    this.#tokens = new TokenTable(new Connector(source), this.#location, [sql]);
    this.#sql = sql;
  }

  /** Resolves with the schema of the rows when that of the key is there. `deadline`: monotonic ms. */
  async locate(deadline: number, key: string): Promise<string> {
    const inserting = () => this.#ensure(key);
    await withDeadline(inserting, deadline, () => unanswered(key), { background: false });
    return this.#location.schema;
  }

  /**
   * Inserts a row unless it is there. One insert of a key at a time: on MySQL a second insert waits for whoever has locked the row of the
   * first. The calls that share it have deadlines of their own.
   */
  #ensure(key: string): Promise<void> {
    const known = this.#ensuring.get(key);
    if (known !== undefined) return known;
    const ensuring = this.#insert(key, defaultDeadline()).finally(() => this.#ensuring.delete(key));
    this.#ensuring.set(key, ensuring);
    return ensuring;
  }

  /** Counts a token, because `inspect` shows the owner of the last one as the holder. Never rejects: the lock does not depend on it. */
  async nameHolder(key: string): Promise<void> {
    const holder = { key, claim: "", owner: "a transaction" };
    await this.#tokens.nextToken(holder, monotonicNow() + maxNamingMs).catch(() => {});
  }

  /** Resolves with true if the row is there and nobody has locked it. */
  async isFree(key: string, deadline: number): Promise<boolean> {
    const bindings = { key: storedKey(key) };
    return (await this.#tokens.query(this.#sql.take.exclusive, bindings, deadline)).rows.length > 0;
  }

  async #insert(key: string, deadline: number): Promise<void> {
    const bindings = { key: storedKey(key) };
    if ((await this.#tokens.query(this.#sql.look, bindings, deadline)).rows.length > 0) return;
    await this.#tokens.query(this.#sql.insert, bindings, deadline).catch((error: unknown) => {
      if (!hasCode(error, this.#sql.inserted)) throw error;
    });
  }

  close(): Promise<void> {
    return this.#tokens.leases.table.close();
  }
}
