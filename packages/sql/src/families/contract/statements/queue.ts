import { groupColumn as group } from "./holders.js";

/**
 * The statements about the queue of a lease, in one dialect. A place is a row in the table of holders, whose token is a ticket: the time
 * at which its claim came. While claims wait, the `day` of the lease is negative: this mark makes a newcomer's attempt fail.
 * Exclusion depends on none of this, and earlier releases ignore it.
 */
export interface QueueStatements {
  /** Returns a key as it stands in `:places`; default: the key itself. */
  readonly textInJson?: (text: string) => string;
  /**
   * Writes the `:places`, which are `EnteringPlace`s as JSON, or restarts their time. `:process` stands in place of an owner. A ticket from
   * a clock that was ahead becomes the present time, or everybody who comes would stand before it.
   */
  readonly enter: string;
  /**
   * Finds `key`, `holder`, `version`, `clock`, `remaining` (ms), `unmarked` and the number of `places` for each of the `:keys` that has a lease, in
   * one row or more. Among these is a row with `claim`, `ticket`, `waited` (ms) and `nth` (from 1) for the first place, and for each place
   * of the `:process`.
   */
  readonly look: string;
  /** Marks the leases of the `:keys` that `look` calls `unmarked`. Waits for nobody's row. */
  readonly mark: string;
  /** Deletes the places of the `:claims`, which wait for the `:keys`. */
  readonly leave: string;
  /** Deletes the places of the `:key` before `:ticket`. */
  readonly pass: string;
}

/** A place, as `enter` writes it. */
export interface EnteringPlace {
  readonly key: string;
  readonly claim: string;
  /** Unix µs; "0": now. */
  readonly ticket: string;
}

/** Stands in place of the name of a group in the row of a claim that has a place. */
export const place = "place";
/** ms after which a place ends, unless it is written again. */
export const placeTtl = 10_000;
/** The end of the `owner` of a lease that a transaction is about to pin, in all releases. */
export const inTransaction = "in a transaction";

/** Returns SQL that is true for a lease that needs the mark. A write to the lease of a transaction could make that transaction fail. */
export const isUnmarked = (now: string): string =>
  `day > 0 AND expires > ${now} AND owner NOT LIKE '%${inTransaction}'`;

/** The names of the tables, the quoted name of the column `key`, and the clock in Unix µs. */
type Dialect = Readonly<Record<"leases" | "holders" | "key" | "now", string>>;

/** Returns the statements that are the same on all servers. */
export function commonQueueStatements({ leases, holders, key, now }: Dialect): Omit<QueueStatements, "enter" | "mark"> {
  // The limit keeps the subquery from being merged, so the clock is read once for a key. A place that ends too late was written while the
  // clock was ahead. The holder may not have deleted its place yet.
  const look = `SELECT * FROM (
  SELECT lease.${key}, lease.claim AS holder, lease.version, lease.clock, lease.unmarked,
    (greatest(lease.expires, lease.clock) - lease.clock) / 1000.0 AS remaining,
    waiter.claim, waiter.token AS ticket, (lease.clock - waiter.token) / 1000.0 AS waited, waiter.owner = :process AS mine,
    row_number() OVER (PARTITION BY lease.${key} ORDER BY waiter.token, waiter.claim) AS nth,
    count(waiter.claim) OVER (PARTITION BY lease.${key}) AS places
  FROM (
    SELECT ${key}, claim, version, expires, ${now} AS clock, CASE WHEN ${isUnmarked(now)} THEN 1 ELSE 0 END AS unmarked
    FROM ${leases} WHERE ${key} IN (:keys) LIMIT 1000
  ) AS lease LEFT JOIN ${holders} AS waiter ON waiter.${key} = lease.${key} AND waiter.${group} = '${place}'
    AND waiter.expires BETWEEN lease.clock AND lease.clock + ${2_000 * placeTtl} AND waiter.claim <> lease.claim
) AS queue WHERE mine OR nth = 1`;
  return {
    look,
    leave: `DELETE FROM ${holders} WHERE ${key} IN (:keys) AND claim IN (:claims) AND ${group} = '${place}'`,
    pass: `DELETE FROM ${holders} WHERE ${key} = :key AND ${group} = '${place}' AND token < :ticket`,
  };
}
