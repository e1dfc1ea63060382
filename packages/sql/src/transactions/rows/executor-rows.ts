import { LockConfigError } from "@dlock/core";
import type { NamedTable, RowFamily } from "../../families/contract/row-family.js";
import type { RowStore, StoredRow } from "../../families/contract/row-store.js";
import type { ServerFamily } from "../../families/contract/server-family.js";
import type { SqlAnswer, SqlExecutor } from "../../families/contract/sql-executor.js";
import { familyOfDialect } from "../../client/families.js";
import { numbered } from "../../families/tables/placeholders.js";
import { SqlFragment } from "./sql-fragment.js";

/**
 * Reads and updates rows through an executor. Names and values are those of the database, without any mapping by an
 * ORM.
 */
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

  raw(sql: string, given: readonly unknown[]): SqlFragment {
    const values: unknown[] = [];
    let next = 0;
    const text = sql.replaceAll(/\?\??/g, (place) => {
      const value = given[next];
      next += 1;
      if (place === "??") return this.#name(String(value));
      values.push(value);
      return "\0";
    });
    return new SqlFragment(text.split("\0"), values);
  }

  async find({ table, key }: StoredRow, columns: readonly unknown[], locked: boolean): Promise<unknown> {
    const { rows } = await this.#run((written) => {
      const wanted = columns.map((column) =>
        column instanceof SqlFragment ? written(column) : this.#name(String(column)),
      );
      const where = this.#condition(key, written);
      const end = locked ? " FOR UPDATE" : "";
      return `SELECT ${wanted.join(", ") || "*"} FROM ${this.#name(table)} WHERE ${where} LIMIT 2${end}`;
    });
    return rows;
  }

  async update({ table, key }: StoredRow, condition: unknown, changes: object): Promise<unknown> {
    const { affected } = await this.#run((written) => {
      const columns = Object.entries(changes).filter(([, value]) => value !== undefined);
      const set = columns.map(([column, value]) => `${this.#name(column)} = ${written(value)}`);
      const where = `${this.#condition(key, written)} AND ${this.#condition(condition, written)}`;
      return `UPDATE ${this.#name(table)} SET ${set.join(", ")} WHERE ${where}`;
    });
    return affected;
  }

  named(table: string): NamedTable {
    const ask = async (sql: string, values: readonly unknown[]) =>
      (await this.#executor.run(this.#server.numbersPlaceholders ? numbered(sql) : sql, values)).rows;
    return { table, written: this.#name(table), ask };
  }

  /** Builds the SQL for a condition, which is either a fragment or an object of column values. */
  #condition(condition: unknown, written: (value: unknown) => string): string {
    if (condition instanceof SqlFragment) return `(${written(condition)})`;
    const columns = Object.entries(condition as object).map(([column, value]) => {
      if (value === undefined) throw new LockConfigError(column, value, "a value, or null");
      return value === null ? `${this.#name(column)} IS NULL` : `${this.#name(column)} = ${written(value)}`;
    });
    return columns.join(" AND ");
  }

  /** Quotes an identifier. The parts of `schema.table` are quoted separately. */
  #name(name: string): string {
    return name
      .split(".")
      .map((part) => this.#server.quote(part))
      .join(".");
  }

  /**
   * Serializes plain objects as JSON. mysql2 would expand `{ id: 1 }` to the SQL `id = 1`, so untrusted JSON input
   * could select other rows. Arrays are serialized too, except on PostgreSQL, which has array values.
   */
  #plain(value: unknown): unknown {
    if (typeof value !== "object" || value === null) return value;
    const isList = Array.isArray(value) && !this.#server.numbersPlaceholders;
    return isList || [Object.prototype, null].includes(Object.getPrototypeOf(value)) ? JSON.stringify(value) : value;
  }

  /**
   * Runs the statement that `build` returns. `build` receives a function that converts a value or a fragment to SQL.
   */
  #run(write: (written: (value: unknown) => string) => string): Promise<SqlAnswer> {
    const values: unknown[] = [];
    const place = (value: unknown) => {
      const type = this.family.typeOfNumber?.(value);
      values.push(type === undefined ? this.#plain(value) : String(value));
      const placeholder = this.#server.numbersPlaceholders ? `$${values.length}` : "?";
      return type === undefined ? placeholder : `CAST(${placeholder} AS ${type})`;
    };
    const sql = write((value) => (value instanceof SqlFragment ? value.write(place) : place(value)));
    return this.#executor.run(sql, values);
  }
}
