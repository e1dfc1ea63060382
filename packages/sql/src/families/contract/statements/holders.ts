import type { Bindings, Row } from "../database.js";
import type { LeaseStatements, RunStatement } from "./leases.js";

/**
 * One dialect's statements for shared locks and semaphores under the `version` strategy. The holders of a key form a
 * group that shares one lease: the lease's `claim` column contains the group's name, and each holder has a row in the
 * holders table.
 *
 * The bindings are those of `LeaseStatements`, plus `:claims` and `:group` (the group's name). Statements that write to
 * both tables do so atomically.
 *
 * Every join and renewal must change the lease row. Earlier dlock versions count the holders first, and then admit a
 * claim only if the lease row has not changed since.
 */
export interface HolderStatements {
  /** Idempotent DDL that creates the holders table. */
  readonly schema: readonly string[];
  /** Returns a row if the table exists. The column `old` is 1 if the table has the `legacyGroupColumn`. */
  readonly exists: string;
  /**
   * Creates an index that spares statements from scanning all holders of a key. It is not part of `schema` because the
   * name of the group column depends on the existing table.
   */
  readonly index?: string;
  /** The number of the table's time units in one millisecond. */
  readonly unitsPerMs: bigint;
  /** Encodes an owner label for the JSON in `:entering`. By default, labels are not encoded. */
  readonly encodeForJson?: (text: string) => string;
  /** Inserts a free lease row unless the key already has a row. */
  readonly insertLease: string;
  /**
   * Selects the `Occupancy` of each of the `:keys` from the point of view of the `:claims`. Numbers are returned as
   * strings.
   *
   * It also counts `stale` rows: waiting writers whose expiry is further ahead than any claim would set it. Such a row
   * was written while the clock was ahead, and its claim is dead, because a live claim would have rewritten it.
   */
  readonly readOccupancy: string;
  /**
   * Adds the claims in `:entering` to the group, in order, until the group has `:room` holders. The lease must either
   * belong to the group, in which case the statement waits for its row lock, or be unchanged since the caller read it
   * (`:seen`, `:version` and `:until`). Resolves with the `claim` and `token` of each admitted claim.
   */
  join(run: RunStatement, bindings: JoinBindings): Promise<readonly Row[]>;
  /** Selects `claim` and `token` for each of the `:claims` that belongs to the group holding the lease. */
  readonly tokens: string;
  /** Renews each of the `:claims` that is in the group and has not expired, if the `RenewalBindings` allow it. */
  readonly renew: string;
  /**
   * For a repeated attempt, makes the holds of the `:claims` last for at least `:ttl`, unless `:deadline` has passed.
   * `:version` is the version of the lease that the attempt has read.
   */
  readonly lengthen: string;
  /** Like `LeaseStatements.readHold`, for a member of the group. */
  readonly readHold: string;
  /** How many rows `renew` and `lengthen` report as affected in addition to the claims' own rows. */
  readonly extraRenewedRows: number;
  /** Makes every later version exceed `:floor`, provided that the claim is in the group and has not expired. */
  readonly raise: string;
  /** Transfers the claim's exclusive lease to a holder group that contains the claim. */
  downgrade(run: RunStatement, bindings: Bindings): Promise<boolean>;
  /** Deletes the rows of the `:claims`, whether they are holders or waiting writers. */
  readonly leave: string;
  /**
   * Deletes the inert rows that a failed join or downgrade of the `:claims` has left. It spares holds, because a claim
   * may have joined by the time it arrives. Omitted if the dialect leaves no such rows.
   */
  readonly deletePending?: string;
  /** Sets a group's lease to expire with its last remaining holder, or frees the lease if no holders remain. */
  readonly syncLease: string;
  /**
   * Records the claim as a waiting writer for `:ttl` ms. It overwrites only the row of a waiter, because the claim may
   * have acquired and downgraded the lock by the time it arrives.
   */
  readonly addWaitingWriter: string;
  /** Selects `claim`, `owner`, `token` and `remaining` for every holder in the group. */
  readonly holders: string;
  /** Changes the row's claim from `:claim` to `:revoked`, provided that its token is still `:token`. */
  readonly revoke: string;
  /** Deletes the row of `:claim`, provided that its token is still `:token`. */
  readonly evict: string;
  /** Deletes the `stale` rows of the `:keys`. */
  readonly deleteStale: string;
  /** Deletes a batch of long-expired and stale rows, including stale queue entries. */
  readonly sweep: string;
}

/** `entering` is a JSON array of `JoiningClaim` objects, and `owner` is the label to store in the lease row. */
type JoinBindings = Bindings &
  Readonly<Record<"key" | "owner" | "group" | "seen" | "entering", string>> & { readonly claims: readonly string[] };

/** A claim that is trying to join a holder group. */
export interface JoiningClaim {
  readonly claim: string;
  readonly owner: string;
  /** The claim's zero-based index in the batch. The SQL reads this property by name. */
  readonly place: number;
}

/** Returns an SQL condition that is true if a lease's `claim` value is the name of a holder group. */
export const isGroupClaim = (claim: string): string => `(${claim} LIKE 'shared/%' OR ${claim} LIKE 'limit=%/%')`;

/** A placeholder for the name of the group column. `putGroupColumn` replaces it once the table has been inspected. */
export const groupColumn = "{group}";
/** The name of the group column in tables created by the first release. Those tables are otherwise identical. */
export const legacyGroupColumn = "company";
const currentGroupColumn = "holder_group";

/** Replaces the `groupColumn` placeholder in a statement. */
export function putGroupColumn(sql: string, column: string = currentGroupColumn): string {
  return sql.replaceAll(groupColumn, column);
}

/** Returns the name of the group column, given the result of `exists`, or `undefined` if there is no holders table. */
export function groupColumnOf(found: Row | undefined): string | undefined {
  const old = found?.["old"] ?? undefined;
  if (old === undefined) return undefined;
  return Number(old) > 0 ? legacyGroupColumn : currentGroupColumn;
}

/**
 * Extends the lease statements so that `schema` and `exists` cover the holders table too. Both tables must exist from
 * the first use so that an administrator can grant privileges on them. This also saves the first downgrade a round trip
 * to read the column name.
 */
export function withHolders(leases: LeaseStatements, holders: HolderStatements): LeaseStatements {
  const exists = `SELECT (SELECT holders.old FROM (${holders.exists}) AS holders) AS old FROM (${leases.exists}) AS leases`;
  return { ...leases, schema: [...leases.schema, ...holders.schema], exists };
}

/**
 * The `expires` value of a lease after its last group holder has left. An exclusive release writes 0 instead, so the
 * value shows whether readers or a writer had the last turn.
 */
export const emptyGroupExpiry = 1n;
/** The group name in the row of a waiting writer. */
export const writerGroup = "writer";
/** How long new readers yield to a waiting writer. The writer refreshes its row after half of this time. */
export const writerPriorityMs = 2_000;
/** The furthest ahead that a waiting writer's row can expire, allowing for clock corrections. Later rows are stale. */
export const maxWriterTtlMs: number = 2 * writerPriorityMs;

/** Returns the name of the holders table that belongs to a lease table. */
export function holderTable(table: string): string {
  return `${table}_holders`;
}
