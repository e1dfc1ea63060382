import type { Bindings, Row } from "../database.js";
import type { LeaseStatements, RunStatement } from "./leases.js";

/**
 * The statements of the `version` strategy about those who share a lease, in one dialect. Bindings are those of `LeaseStatements`, `:claims`
 * and `:group`, the name of the holder group, which stands in the lease for all of them. Statements that write to both tables do so at once.
 *
 * Every join and every renewal changes the lease: earlier releases let a claim enter only if the lease is as it was when they counted the holders.
 */
export interface HolderStatements {
  /** Creates what is missing, any number of times. */
  readonly schema: readonly string[];
  /** A row if the table is there; `old` is 1 if the table has `oldGroupColumn`. */
  readonly exists: string;
  /** Creates an index, by which a step need not read all holders of a key. It is not in `schema`, because the column depends on the table. */
  readonly index?: string;
  /** Units of the time in the table that are one millisecond. */
  readonly perMs: bigint;
  /** Returns a label as it stands in `:entering`; default: the label itself. */
  readonly textInJson?: (text: string) => string;
  /** Inserts a free lease, unless the key has one. */
  readonly insertLease: string;
  /**
   * Finds the `Occupancy` of each of the `:keys`, as the `:claims` see it; numbers are text. Also counts `stale` rows: these wait to write for
   * longer than any claim asks for. They were written while the clock was ahead, by a claim that would have written its row anew if it
   * lived.
   */
  readonly look: string;
  /**
   * Adds the claims in `:entering` to the group, in their order, as long as it has fewer than `:room` others. The lease has to be that of the
   * group, which it waits for, or as it was seen (`:seen`, `:version`, `:until`). Resolves with `claim` and `token` of those who are in.
   */
  join(run: RunStatement, bindings: JoinBindings): Promise<readonly Row[]>;
  /** Finds `claim` and `token` of those of the `:claims` who are in the group that has the lease. */
  readonly tokens: string;
  /** Restarts the time of those of the `:claims` who are in the group and whose time has not ended. */
  readonly renew: string;
  /** The rows that `renew` counts beside those of the claims. */
  readonly renewedBesides: number;
  /** Makes every later version exceed `:floor`, on the same condition. */
  readonly raise: string;
  /** Makes the claim's own lease that of a holder group, with the claim in it. */
  downgrade(run: RunStatement, bindings: Bindings): Promise<boolean>;
  /** Deletes the rows of the `:claims`, which are in the group or wait to write. */
  readonly leave: string;
  /** Lets the lease of a group end with the last who is in it. */
  readonly settle: string;
  /** Writes that the claim waits to write, for `:ttl` ms. */
  readonly wait: string;
  /** Finds `claim`, `owner`, `token` and `remaining` of all in the group. */
  readonly holders: string;
  /** Gives the row of `:claim` the claim `:revoked`, as long as its token is `:token`. */
  readonly revoke: string;
  /** Deletes the `stale` rows of the `:keys`. */
  readonly deleteStale: string;
  /** Deletes some rows of claims that died long ago, and those that are stale. */
  readonly sweep: string;
}

/** `entering`: the `EnteringClaim`s, as JSON. `owner`: the label that the lease shows. */
type JoinBindings = Bindings &
  Readonly<Record<"key" | "owner" | "group" | "seen" | "entering", string>> & { readonly claims: readonly string[] };

/** A claim that wants to join a group. */
export interface EnteringClaim {
  readonly claim: string;
  readonly owner: string;
  /** Counts from 0. */
  readonly place: number;
}

/** Returns SQL that is true if a lease with this `claim` belongs to a group. */
export const isGroupClaim = (claim: string): string => `(${claim} LIKE 'shared/%' OR ${claim} LIKE 'limit=%/%')`;

/** Stands in every statement for the column with the name of the holder group. `putGroupColumn` replaces it when the column is known. */
export const groupColumn = "{group}";
/** The column in tables of the first release. Nothing else is different there. */
export const oldGroupColumn = "company";
const newGroupColumn = "holder_group";

/** Puts the column into a statement. */
export function putGroupColumn(sql: string, column: string = newGroupColumn): string {
  return sql.replaceAll(groupColumn, column);
}

/** Returns the column of the table that `exists` has found; `undefined` if it found no table of holders. */
export function groupColumnOf(found: Row | undefined): string | undefined {
  const old = found?.["old"] ?? undefined;
  if (old === undefined) return undefined;
  return Number(old) > 0 ? oldGroupColumn : newGroupColumn;
}

/**
 * Returns the statements of the leases, with a `schema` and an `exists` for both tables. Whoever grants rights needs both from the first use
 * on, and the first downgrade has no round trip to lose for a look at the column.
 */
export function withHolders(leases: LeaseStatements, holders: HolderStatements): LeaseStatements {
  const exists = `SELECT (SELECT holders.old FROM (${holders.exists}) AS holders) AS old FROM (${leases.exists}) AS leases`;
  return { ...leases, schema: [...leases.schema, ...holders.schema], exists };
}

/**
 * The time at which the lease of a holder group ended once all had left; that of a single claim ended at 0. It tells whose turn it was
 * last.
 */
export const groupGone = 1n;
/** Stands in place of the name of a group in the row of a claim that waits to write. */
export const writer = "writer";
/** ms for which new readers let a writer go first. The writer asks anew twice as often. */
export const precedence = 2_000;
/** ms from now within which the time of every writer that waits ends, with room for a clock that is corrected. A later time is stale. */
export const credible: number = 2 * precedence;

/** Returns the name of the table of holders beside a table of leases. */
export function holderTable(table: string): string {
  return `${table}_holders`;
}
