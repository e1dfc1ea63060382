/**
 * The statements for an advisory lock in one mode. `:id` identifies the lock on the server. `take` and `wait` return a
 * column `taken`, which is `t` or 1 on success.
 */
export interface AdvisoryModeStatements {
  readonly take: string;
  readonly wait: string;
  readonly free: string;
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

/** The advisory lock statements that every family has. Those of its own protocol are exported beside them. */
export interface AdvisoryLockStatements {
  /** Returns the `:id` for a key. A hash collision is safe: it only makes the two keys wait for each other. */
  idOf(table: string, key: string): string;
  readonly exclusive: AdvisoryModeStatements;
  /** Whether the server has shared advisory locks, whose holders are listed in the readers table. */
  readonly hasSharedMode: boolean;
  /** Returns a row if the lock is held exclusively. */
  readonly held: string;
  /** Selects each `id` of the JSON array `:ids` whose lock is held in any mode. It locks nothing. */
  readonly heldAmong: string;
}
