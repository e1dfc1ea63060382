import { LockConfigError } from "@dlock/core";
import type { KnexClient } from "../../families/contract/knex-client.js";
import type { NamedTable, RowFamily } from "../../families/contract/row-family.js";
import type { RowStore, StoredRow } from "../../families/contract/row-store.js";
import type { ServerFamily } from "../../families/contract/server-family.js";
import { families } from "../../client/families.js";
import { sqliteRows } from "../../families/sqlite/rows.js";
import { SqlFragment } from "./sql-fragment.js";

/** The application's own knex, or a transaction of it, with only what is used here. Any copy of knex 0.95 or later has them. */
export interface ApplicationKnex {
  (table: string): unknown;
  raw(sql: string, bindings: readonly unknown[]): unknown;
  readonly client: unknown;
  readonly isTransaction?: boolean | undefined;
}

/** A query builder, with only what is used here. */
interface Query extends PromiseLike<unknown> {
  where(condition: unknown): Query;
  select(...columns: readonly unknown[]): Query;
  limit(count: number): Query;
  forUpdate(): Query;
  update(changes: object): Query;
}

/** The rows that a knex of the application reaches, with the names and the values that it makes of them. */
export class KnexRows implements RowStore {
  readonly #knex: ApplicationKnex;
  readonly #server: ServerFamily | undefined;
  readonly family: RowFamily;

  /** Throws `LockConfigError` for a value that is no knex, and for one whose updates count only the rows that changed. */
  constructor(knex: ApplicationKnex) {
    const client = typeof knex === "function" ? (knex.client as KnexClient | undefined) : undefined;
    if (client === undefined) {
      const accepted = "a knex instance or a transaction of it, or an executor such as pgExecutor(pool)";
      throw new LockConfigError("knex", knex, accepted);
    }
    // MySQL would count rows that changed instead of rows that matched: an update that changes nothing would look refused.
    if (/-FOUND_ROWS/i.test(String(client.connectionSettings?.flags))) {
      throw new LockConfigError(
        "knex",
        "-FOUND_ROWS",
        "a connection that counts the rows an UPDATE matched, as by default",
      );
    }
    this.#knex = knex;
    // One that dlock does not know is treated like SQLite, without anything special.
    this.#server = Object.values(families).find(({ rows }) => rows.dialect === client.dialect);
    this.family = this.#server?.rows ?? sqliteRows;
  }

  get isTransaction(): boolean {
    return this.#knex.isTransaction === true;
  }

  raw(sql: string, values: readonly unknown[]): unknown {
    return this.#knex.raw(sql, values);
  }

  async find(row: StoredRow, columns: readonly unknown[], locked: boolean): Promise<unknown> {
    const query = this.#query(row)
      .select(...columns)
      .limit(2);
    return locked ? query.forUpdate() : query;
  }

  async update(row: StoredRow, condition: unknown, changes: object): Promise<unknown> {
    const fragments = Object.entries(changes).filter(([, value]) => value instanceof SqlFragment);
    const computed = fragments.map(([column, value]) => [column, this.#raw(value)] as const);
    const set = computed.length === 0 ? changes : { ...changes, ...Object.fromEntries(computed) };
    return this.#query(row).where(this.#condition(condition)).update(set);
  }

  named(table: string): NamedTable {
    const ask = async (sql: string, values: readonly unknown[]) =>
      ((await this.#knex.raw(sql, values)) as { readonly rows?: readonly unknown[] } | undefined)?.rows;
    // The name as knex writes it, which may change it.
    return { table, written: String(this.#knex.raw("??", [table])), ask };
  }

  /** Returns columns as they are, and SQL in parentheses, which knex does not write: an OR in it would reach other rows. */
  #condition(condition: unknown): unknown {
    const sql = this.#raw(condition) as { readonly isRawInstance?: boolean };
    return sql.isRawInstance ? this.#knex.raw("(?)", [sql]) : sql;
  }

  /** Returns a fragment as knex has it, and any other value as it is. */
  #raw(value: unknown): unknown {
    if (!(value instanceof SqlFragment)) return value;
    const values: unknown[] = [];
    const text = value.write((one) => (values.push(one), "\0"));
    // Knex takes it for a value. Only on PostgreSQL it can be told that it is none, and only there it is an operator.
    if (text.includes("?") && !this.#server?.numbersPlaceholders) {
      throw new LockConfigError("sqlFragment", text, "no question mark: write the text that has it as a value, ${…}");
    }
    return this.#knex.raw(text.replaceAll("?", "\\?").replaceAll("\0", "?"), values);
  }

  #query({ table, key }: StoredRow): Query {
    // Any copy of knex builds queries that have these members.
    return (this.#knex(table) as Query).where(key);
  }
}
