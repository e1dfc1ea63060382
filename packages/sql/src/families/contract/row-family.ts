import type { Codes } from "./failure-codes.js";

/** An application table, with the means to query it. */
export interface NamedTable {
  /** The table name as the application passed it. */
  readonly table: string;
  /** The table name as it appears in SQL. */
  readonly quotedName: string;
  /**
   * Runs a statement with `?` placeholders through the application's client. Resolves with `undefined` if the
   * application post-processes results, so that the rows cannot be read.
   */
  readonly query: (sql: string, values: readonly unknown[]) => Promise<readonly unknown[] | undefined>;
}

/** Everything that dlock needs to know about a database family to update the application's rows. */
export interface RowFamily {
  /**
   * True if a subquery of an UPDATE takes shared locks on the rows that it reads. It must then take exclusive ones, or
   * two updates of one row could deadlock.
   */
  readonly locksInSubqueries?: boolean;
  /** The dialect's name in knex. */
  readonly dialect: string;
  /** The SQL type for casting a 64-bit integer. */
  readonly integer: "BIGINT" | "SIGNED";
  /**
   * Returns the SQL type to cast a number to, or `undefined` if no cast applies. Without the cast, a driver may send
   * the number as a float and lose digits.
   */
  typeOfNumber?(value: unknown): string | undefined;
  /** The codes for a serialization failure, a deadlock, or a row that changed after the transaction's snapshot. */
  readonly conflicts: Codes;
  /** Whether plain reads in a transaction keep seeing an old snapshot of a row, while updates see the latest commit. */
  readonly readsSnapshot: boolean;
  /**
   * Rejects with `LockConfigError` if the transaction cannot find the table or lacks privileges on it. Only databases
   * in which a failed statement aborts the whole transaction need this check.
   */
  checkTable?(named: NamedTable): Promise<void>;
}
