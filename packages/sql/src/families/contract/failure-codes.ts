/** SQLSTATEs or SQLSTATE prefixes on PostgreSQL; error numbers on MySQL and MariaDB. */
export type Codes = readonly (string | number)[];

/** A database family's error codes, grouped by what they mean for dlock. */
export interface FailureCodes {
  /**
   * Retrying the statement or the connection may succeed. This covers deadlocks, lock timeouts, shutdowns, overload,
   * and missing tables, which dlock creates on demand.
   */
  readonly transient: Codes;
  /** The user, password or database name is wrong, so the configuration must be fixed. */
  readonly misconfigured: Codes;
  /** The user lacks a privilege on a database, table or column. */
  readonly forbidden: Codes;
  /** The server, role or database has reached its connection limit. */
  readonly full: Codes;
  /**
   * The server is read-only. There may have been a failover, in which case a new connection may reach the new primary.
   */
  readonly readOnly: Codes;
  /** The server closes the session with this error, so the outcome of the statement is unknown. */
  readonly endsSession: Codes;
  /** The statement lost a race with a concurrent statement and had no effect. It can be retried immediately. */
  readonly collided: Codes;
  /** The statement timed out while waiting for a database lock. */
  readonly lockTimeout: Codes;
  /** Table creation timed out while waiting for other processes that are creating the same tables. */
  readonly createTimeout: Codes;
  /** The table does not exist, so the statement had no effect. */
  readonly missingTable: Codes;
  /** A column is missing or has the wrong type, so the table does not belong to dlock. */
  readonly foreignTable: Codes;
}
