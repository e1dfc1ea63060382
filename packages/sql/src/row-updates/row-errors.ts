import { type FencingToken, LockLostError } from "@dlock/core";
import { helpUrl } from "@dlock/core/adapter";

/** Identifies one row by the values of the columns in a unique key. */
export type RowKey = Readonly<Record<string, unknown>>;

/**
 * Concurrent writers changed the row during every attempt. Inside a transaction there is only one attempt, so retry the
 * whole transaction.
 */
export class RowConflictError extends Error {
  static {
    this.prototype.name = "RowConflictError";
  }
  /** Identifies the error. Unlike `instanceof`, it also works across several copies of the package. */
  readonly code = "ROW_CONFLICT";
  /** The section of the error reference that explains the cause and the fix. */
  readonly helpUrl: string = helpUrl(this.code);
  /** The table that the update was for. */
  readonly table: string;
  /** The column values that identify the row. This is not the key of a lock. */
  readonly key: RowKey;
  /** The number of attempts, all of which had a conflict. */
  readonly attempts: number;

  constructor(table: string, key: RowKey, attempts: number, cause?: unknown) {
    const tried = attempts === 1 ? "during the update" : `during each of ${attempts} updates`;
    super(
      `${describe(table, key)} was changed by another writer ${tried}`,
      cause === undefined ? undefined : { cause },
    );
    this.table = table;
    this.key = key;
    this.attempts = attempts;
  }
}

/** No row exists with the given key. */
export class RowMissingError extends Error {
  static {
    this.prototype.name = "RowMissingError";
  }
  /** Identifies the error. Unlike `instanceof`, it also works across several copies of the package. */
  readonly code = "ROW_MISSING";
  /** The section of the error reference that explains the cause and the fix. */
  readonly helpUrl: string = helpUrl(this.code);
  /** The table that the update was for. */
  readonly table: string;
  /** The column values that matched no row. This is not the key of a lock. */
  readonly key: RowKey;

  constructor(table: string, key: RowKey) {
    super(`${describe(table, key)} does not exist`);
    this.table = table;
    this.key = key;
  }
}

/**
 * The write was rejected because a later holder of the lock has already written the row. The caller has lost the lock.
 */
export class StaleTokenError extends LockLostError {
  static {
    this.prototype.name = "StaleTokenError";
  }
  /** The caller's stale token. */
  readonly fencingToken: FencingToken;
  /** The token that is stored in the row. */
  readonly newerToken: FencingToken;

  constructor(key: string | undefined, fencingToken: FencingToken, newerToken: FencingToken) {
    super(key, `is over: its token is ${fencingToken}, and the row was written under ${newerToken} since`);
    this.fencingToken = fencingToken;
    this.newerToken = newerToken;
  }
}

function describe(table: string, key: RowKey): string {
  const columns = Object.entries(key).map(([column, value]) => `${column} ${String(value)}`);
  return `the row of ${table} with ${columns.join(", ")}`;
}
