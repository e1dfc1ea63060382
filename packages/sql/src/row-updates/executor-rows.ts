import { LockConfigError } from "@dlock/core";
import type { NamedTable, RowFamily } from "../families/contract/row-family.js";
import { hasOneRow, type RowStore, type StoredRow } from "../families/contract/row-store.js";
import type { ServerFamily } from "../families/contract/server-family.js";
import type { SqlAnswer, SqlExecutor } from "../families/contract/sql-executor.js";
import { familyOfDialect } from "../client/families.js";
import { numberPlaceholders } from "../families/tables/schema-prefix.js";
import { SqlFragment } from "./sql-fragment.js";

/** Reads and updates rows through an executor. It uses the database's own names and values, without any ORM mapping. */
export class ExecutorRows implements RowStore {
  readonly #executor: SqlExecutor;
  readonly #server: ServerFamily;

  /** Throws `LockConfigError` for an unsupported dialect. */
  constructor(executor: SqlExecutor) {
    this.#executor = executor;
    this.#server = familyOfDialect("dialect", executor.dialect);
  }

  get family(): RowFamily {
    return this.#server.rows;
  }

  get isTransaction(): boolean {
    return this.#executor.transaction !== undefined;
  }

  raw(sql: string, bindings: readonly unknown[]): SqlFragment {
    const values: unknown[] = [];
    let index = 0;
    const text = sql.replaceAll(/\?\??/g, (marker) => {
      const value = bindings[index];
      index += 1;
      if (marker === "??") return this.#quoteName(String(value));
      values.push(value);
      return "\0";
    });
    return new SqlFragment(text.split("\0"), values);
  }

  async find({ table, key }: StoredRow, columns: readonly unknown[], locked: boolean): Promise<unknown> {
    const { rows } = await this.#run((toSql) => {
      const selected = columns.map((column) =>
        column instanceof SqlFragment ? toSql(column) : this.#quoteName(String(column)),
      );
      const where = this.#condition(key, toSql);
      const lockClause = locked ? " FOR UPDATE" : "";
      return `SELECT ${selected.join(", ") || "*"} FROM ${this.#quoteName(table)} WHERE ${where} LIMIT 2${lockClause}`;
    });
    return rows;
  }

  async update({ table, key }: StoredRow, condition: unknown, changes: object): Promise<unknown> {
    const { affected } = await this.#run((toSql) => {
      const columns = Object.entries(changes).filter(([, value]) => value !== undefined);
      const set = columns.map(([column, value]) => `${this.#quoteName(column)} = ${toSql(value)}`);
      const where = `${this.#condition(key, toSql)} AND ${this.#condition(condition, toSql)}`;
      const lockClause = this.family.locksInSubqueries ? " FOR UPDATE" : "";
      const matching = `SELECT 1 AS one FROM ${this.#quoteName(table)} WHERE ${this.#condition(key, toSql)} LIMIT 2${lockClause}`;
      return `UPDATE ${this.#quoteName(table)} SET ${set.join(", ")} WHERE ${where} AND ${hasOneRow(`(${matching})`)}`;
    });
    return affected;
  }

  named(table: string): NamedTable {
    const ask = async (sql: string, values: readonly unknown[]) =>
      (await this.#executor.run(this.#server.hasNumberedPlaceholders ? numberPlaceholders(sql) : sql, values)).rows;
    return { table, quotedName: this.#quoteName(table), query: ask };
  }

  /** Builds the SQL for a condition, which is either a fragment or an object of column values. */
  #condition(condition: unknown, toSql: (value: unknown) => string): string {
    if (condition instanceof SqlFragment) return `(${toSql(condition)})`;
    const columns = Object.entries(condition as object).map(([column, value]) => {
      if (value === undefined) throw new LockConfigError(column, value, "a value, or null");
      return value === null ? `${this.#quoteName(column)} IS NULL` : `${this.#quoteName(column)} = ${toSql(value)}`;
    });
    return columns.join(" AND ");
  }

  /** Quotes an identifier. The parts of `schema.table` are quoted separately. */
  #quoteName(name: string): string {
    return name
      .split(".")
      .map((part) => this.#server.quote(part))
      .join(".");
  }

  /**
   * Serializes plain objects as JSON. mysql2 would expand `{ id: 1 }` to the SQL `id = 1`, so untrusted JSON input
   * could select other rows. Arrays are serialized too, except on PostgreSQL, which has array values.
   */
  #toParameter(value: unknown): unknown {
    if (typeof value !== "object" || value === null) return value;
    const isUnsupportedArray = Array.isArray(value) && !this.#server.hasNumberedPlaceholders;
    return isUnsupportedArray || [Object.prototype, null].includes(Object.getPrototypeOf(value))
      ? JSON.stringify(value)
      : value;
  }

  /**
   * Runs the statement that `build` returns. `build` receives a function that converts a value or a fragment to SQL.
   */
  #run(build: (toSql: (value: unknown) => string) => string): Promise<SqlAnswer> {
    const values: unknown[] = [];
    const toPlaceholder = (value: unknown) => {
      const type = this.family.typeOfNumber?.(value);
      values.push(type === undefined ? this.#toParameter(value) : String(value));
      const placeholder = this.#server.hasNumberedPlaceholders ? `$${values.length}` : "?";
      return type === undefined ? placeholder : `CAST(${placeholder} AS ${type})`;
    };
    const sql = build((value) => (value instanceof SqlFragment ? value.write(toPlaceholder) : toPlaceholder(value)));
    return this.#executor.run(sql, values);
  }
}
