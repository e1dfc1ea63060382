import type { NamedTable, RowFamily } from "./row-family.js";

/** A row of the application's: its table, and the values of a unique key. */
export interface StoredRow {
  readonly table: string;
  readonly key: object;
}

/** Reads and writes rows where the application does: through its knex, or through an executor. */
export interface RowStore {
  readonly family: RowFamily;
  readonly isTransaction: boolean;
  /** Returns a piece of SQL for the methods below; `??` is a name, `?` a value or another piece. */
  raw(sql: string, values: readonly unknown[]): unknown;
  /**
   * Resolves with the rows of that key, two at most. `columns`: all if empty. `locked`: as they are committed, not as the transaction sees
   * them.
   */
  find(row: StoredRow, columns: readonly unknown[], locked: boolean): Promise<unknown>;
  /** Updates the rows of that key that meet the condition. Resolves with their number. */
  update(row: StoredRow, condition: unknown, changes: object): Promise<unknown>;
  named(table: string): NamedTable;
}
