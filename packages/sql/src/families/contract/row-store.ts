import type { NamedTable, RowFamily } from "./row-family.js";

/** Identifies an application row by its table and the values of a unique key. */
export interface StoredRow {
  readonly table: string;
  readonly key: object;
}

/** Reads and writes application rows through the application's knex instance or through an executor. */
export interface RowStore {
  readonly family: RowFamily;
  readonly isTransaction: boolean;
  /** Builds an SQL fragment for `find` and `update`. `??` binds an identifier, and `?` binds a value or a fragment. */
  raw(sql: string, values: readonly unknown[]): unknown;
  /**
   * Resolves with at most two rows that match the key. An empty `columns` selects every column. If `locked` is true,
   * this is a locking read, which sees the latest commit instead of the transaction's snapshot.
   */
  find(row: StoredRow, columns: readonly unknown[], locked: boolean): Promise<unknown>;
  /** Updates the rows that match both the key and the condition, and resolves with the row count. */
  update(row: StoredRow, condition: unknown, changes: object): Promise<unknown>;
  named(table: string): NamedTable;
}

/**
 * Returns the condition that keeps an UPDATE from changing anything if its key matches several rows. `matching` selects
 * up to two of them. Its LIMIT also makes MySQL allow a subquery on the table that is being updated.
 */
export const hasOneRow = (matching: string): string => `(SELECT count(*) FROM ${matching} matching) < 2`;
