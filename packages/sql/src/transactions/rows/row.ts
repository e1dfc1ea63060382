import { LockConfigError } from "@dlock/core";
import { backoff, checkText, delay } from "@dlock/core/adapter";
import type { RowStore } from "../../families/contract/row-store.js";
import { isExecutor, type SqlExecutor } from "../../families/contract/sql-executor.js";
import { families } from "../../client/families.js";
import { sqliteRows } from "../../families/sqlite/rows.js";
import { hasAnyCode } from "../../families/transport/error-code.js";
import { ExecutorRows } from "./executor-rows.js";
import { type ApplicationKnex, KnexRows } from "./knex-rows.js";
import { RowConflictError, type RowKey, RowMissingError } from "./row-errors.js";

/** Names a row of the application's. */
export interface RowPlace {
  readonly table: string;
  /** The columns of a unique key and their values, `{ id: 42 }`. */
  readonly key: RowKey;
}

/** The errors that databases call a conflict. No two families have a code in common: which one it was need not be known. */
const conflicts = [...Object.values(families).flatMap(({ rows }) => rows.conflicts), ...sqliteRows.conflicts];
/** ms between two attempts, at most. */
const longestPause = 250;

/** One row of the application's, read and written in the way of the application. */
export class Row {
  readonly #store: RowStore;
  readonly #executor: SqlExecutor | undefined;
  readonly table: string;
  readonly key: RowKey;

  constructor(where: ApplicationKnex | SqlExecutor, { table, key }: RowPlace) {
    this.#executor = isExecutor(where) ? where : undefined;
    this.#store = isExecutor(where) ? new ExecutorRows(where) : new KnexRows(where);
    this.table = checkText("table", table);
    // Without a condition every row of the table would match.
    checkColumns("key", key, "the columns that name one row, and their values");
    checkValues("key", key);
    this.key = key;
  }

  /** Returns a piece of SQL for the methods below. */
  raw(sql: string, bindings: readonly unknown[]): unknown {
    return this.#store.raw(sql, bindings);
  }

  /** Returns SQL for a whole number of 64 bits, exactly: drivers round, and MySQL compares text with numbers as fractions. */
  integer(value: bigint | number | string): unknown {
    return this.raw(`CAST(? AS ${this.#store.family.integer})`, [String(value)]);
  }

  /** Resolves with the row as it is committed now, or as the transaction sees it. Rejects with `RowMissingError`. */
  async read(...columns: unknown[]): Promise<Readonly<Record<string, unknown>>> {
    return this.#only(await this.#store.find(this, columns, false));
  }

  /**
   * Resolves with the row as the last update saw it. MySQL updates the committed row, but goes on reading the transaction's snapshot.
   * Rejects with `RowMissingError`.
   */
  async readAgain(...columns: unknown[]): Promise<Readonly<Record<string, unknown>>> {
    const { isTransaction, family } = this.#store;
    return this.#only(await this.#store.find(this, columns, isTransaction && family.readsSnapshot));
  }

  /** Updates the row in one statement. Resolves with false if it is not there, or does not meet the condition. */
  async update(condition: unknown, changes: object): Promise<boolean> {
    const count = await this.#store.update(this, condition, changes);
    if (count === 0 || count === 1) return count === 1;
    throw typeof count === "number"
      ? this.#ambiguous()
      : new LockConfigError("knex", "its postProcessResponse", "one that leaves the count of an update alone");
  }

  /**
   * Calls `once` until it resolves with an outcome. `undefined` is a conflict, and so is an error that the database calls one. Rejects with
   * `RowConflictError` after the last attempt.
   */
  async attempt<Outcome>(retries: number | undefined, once: () => Promise<Outcome | undefined>): Promise<Outcome> {
    await this.#executor?.checkTransaction?.();
    const limit = this.#attempts(retries);
    const { isTransaction, family } = this.#store;
    if (isTransaction) await family.checkTable?.(this.#store.named(this.table));
    for (let attempts = 1; ; attempts += 1) {
      let cause: unknown;
      try {
        const outcome = await once();
        if (outcome !== undefined) return outcome;
      } catch (error) {
        if (!hasAnyCode(error, conflicts)) throw error;
        cause = error;
      }
      if (attempts >= limit) throw new RowConflictError(this.table, this.key, attempts, cause);
      await delay(backoff(attempts - 1, longestPause), { background: false });
    }
  }

  /**
   * Returns the number of attempts. In a transaction there is only one: it may go on seeing the row as it was, and after an error it is
   * over anyway.
   */
  #attempts(retries: number | undefined): number {
    if (retries !== undefined && !(Number.isInteger(retries) && retries >= 0)) {
      throw new LockConfigError("retries", retries, "a whole number, 0 or more");
    }
    if (!this.#store.isTransaction) return 1 + (retries ?? 10);
    if (retries === undefined || retries === 0) return 1;
    throw new LockConfigError("retries", retries, "0 in a transaction, which has to be tried again as a whole");
  }

  #only(rows: unknown): Readonly<Record<string, unknown>> {
    const [row, other] = rows as readonly Readonly<Record<string, unknown>>[];
    if (row === undefined) throw new RowMissingError(this.table, this.key);
    if (other !== undefined) throw this.#ambiguous();
    return row;
  }

  #ambiguous(): LockConfigError {
    return new LockConfigError("key", Object.keys(this.key).join(", "), "columns that name one row, not several");
  }
}

/** Returns the changes. Throws `LockConfigError` if they change `column`, which the update itself writes. */
export function checkChanges(changes: unknown, column: string): object {
  const accepted = `columns and their values, without ${column}`;
  if (typeof changes !== "object" || changes === null) throw new LockConfigError("changes", changes, accepted);
  if (column in changes) throw new LockConfigError("changes", column, accepted);
  for (const name of Object.keys(changes)) checkText("changes", name);
  return changes;
}

/** Throws `LockConfigError` unless `columns` is an object with at least one column. */
export function checkColumns(field: string, columns: unknown, accepted: string): asserts columns is object {
  if (typeof columns !== "object" || columns === null || Object.keys(columns).length === 0) {
    throw new LockConfigError(field, columns, accepted);
  }
  for (const column of Object.keys(columns)) checkText(field, column);
}

/**
 * Throws `LockConfigError` for ill-formed text by which a row would be found: a driver would make other text of it, which may be that of
 * another row.
 */
export function checkValues(field: string, columns: object): void {
  for (const [column, value] of Object.entries(columns)) {
    if (typeof value === "string" && value !== "") {
      checkText(`${field}.${column}`, value, undefined, Number.POSITIVE_INFINITY);
    }
  }
}
