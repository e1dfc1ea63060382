import type { ServerDialect } from "../session.js";

/**
 * The statements for an advisory lock in one mode. `:id` identifies the lock on the server. `take` and `wait` return a
 * column `taken`, which is `t` or 1 on success.
 */
export interface AdvisoryModeStatements {
  readonly take: string;
  readonly wait: string;
  readonly free: string;
}

/** Statements that acquire or release the exclusive locks of several claims in one round trip. */
interface BatchStatements {
  /** Releases the locks in `:ids`, a JSON array of lock IDs. */
  readonly free: string;
  /**
   * Returns statements to run as one batch. `:wanted` is a JSON array of objects with `id`, `key`, `claim` and `owner`.
   * The last statement acquires the requested locks that are free, and issues their fencing tokens from the lease
   * table. It returns `claim`, `taken` and `token`; `token` is null if the stored version cannot be incremented.
   *
   * If the lease table is locked, the statement soon fails with a `lockTimeout` code. It may already have acquired some
   * of the locks by then.
   */
  take(table: string): readonly string[];
}

/** Statements that wait for an exclusive lock and issue its token in one round trip, on a session without locks. */
export interface WaitWithTokenStatements {
  /**
   * The last statement returns the `token`, or no row if the stored version cannot be incremented. They fail with a
   * `lockTimeout` code if either the lock or the lease table stays locked.
   */
  readonly wait: readonly string[];
  /** Run these after a timeout. The last one returns `taken` if the session holds the lock, which it then does once. */
  readonly recover: readonly string[];
}

/** A database family's advisory lock statements. */
export interface AdvisoryLockStatements {
  /** Returns the `:id` for a key. A hash collision is safe: it only makes the two keys wait for each other. */
  idOf(table: string, key: string): string;
  readonly exclusive: AdvisoryModeStatements;
  /** Omitted if the server cannot return several tokens from one statement. */
  readonly batch?: BatchStatements | undefined;
  /**
   * For servers without `batch`: returns a statement that acquires one exclusive lock if it is free, and only then
   * issues its token. It affects a row if it got the lock. Its insert ID is the token, or 0 if the stored version
   * cannot be incremented or the table has a trigger. If the lease table is locked, it fails like a batch.
   */
  takeWithToken?(table: string): string;
  /** Returns `undefined` if one request cannot carry both the wait and a later statement. */
  waitWithToken?(table: string, dialect: ServerDialect): WaitWithTokenStatements | undefined;
  /** Omitted if the server has no shared advisory locks. */
  readonly shared?: AdvisoryModeStatements | undefined;
  /** Atomically converts an exclusive lock to a shared lock. */
  readonly downgrade?: string | undefined;
  /**
   * Releases all of the session's locks. Run it after a wait fails, because the server may have granted the lock just
   * as the error occurred.
   */
  readonly freeAll?: string | undefined;
  /** Returns a row if the lock is held exclusively. */
  readonly held: string;
  /** Selects each `id` of the JSON array `:ids` whose lock is held in any mode. It locks nothing. */
  readonly heldAmong: string;
  /** Selects `owner` and `token` from the readers table for each reader whose session still holds the shared lock. */
  readers?(table: string): string;
}
