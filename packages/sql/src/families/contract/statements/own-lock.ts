/** A lock that an application transaction acquires on its own connection and holds until the transaction ends. */
export interface InTransactionLock {
  /** Acquires the lock if it is free or the transaction already holds it, and returns a row on success. */
  readonly take: string;
  /** The values for the placeholders of `take`: the lock's key, its advisory lock ID, or both. */
  readonly values: readonly string[];
  /**
   * Stores the parameters of `wait` in the transaction. Its placeholders are the first two `values`, the milliseconds
   * left until the deadline, and the preferred length of this wait in milliseconds.
   *
   * It returns no row if the transaction cannot wait on the server. Otherwise, it returns `holder` (the claim that
   * holds the lease) and `odd` (the name of a corrupt column).
   */
  readonly prepare: string;
  /** Waits for the lock and may acquire it. On a deadlock, the server aborts the statement and the transaction. */
  readonly wait: string;
}
