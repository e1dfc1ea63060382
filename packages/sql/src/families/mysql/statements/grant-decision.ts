// An upsert applies its assignments from left to right. The first one decides whether the lease is granted. The others
// must not test the lease again, because it could expire between two of them, so they need a place to read that
// decision from. This file has the two places, and the probe that chooses between them.
import { LockBackendError } from "@dlock/core";
import { newId } from "@dlock/core/adapter";
import type { RunStatement } from "../../contract/statements/leases.js";
import { textOf } from "../../tables/stored-key.js";

/** The differences between servers that matter to an upsert. */
export interface ServerBehavior {
  readonly isMariadb: boolean;
  /** Whether `LAST_INSERT_ID()` returns the value from before the statement, as it does on Vitess and TiDB. */
  readonly hasStaleInsertId: boolean;
}

/** The SQL expressions that make up a grant of an existing row. */
interface Grant {
  /** True if the claim already holds the lease, and so keeps its token. */
  readonly isOwn: string;
  readonly isFree: string;
  readonly nextToken: string;
  /** The new values of the other columns. */
  readonly columns: Readonly<Record<"claim" | "owner" | "expires" | "day", string>>;
}

/** The two smallest values of the column `day`, which stand in it only during `decideInRow`. */
const freeMark = -(2 ** 31);
const ownMark = freeMark + 1;
/** Keeps the version, and sets the insert ID to 0. */
const refuse = "IF(LAST_INSERT_ID(0) = 0, version, NULL)";

/** Finds out how the server behaves, without changing any row. Rejects unless the reply proves it. */
export async function probeServer(run: RunStatement): Promise<ServerBehavior> {
  // A pooled session remembers its last insert ID, which a constant would match from the second probe on.
  const id = String(1 + Number.parseInt(newId().slice(-7), 16));
  // Only MariaDB executes the comment.
  const sql = `SELECT /*M! 1 + */ 0 AS mariadb, LAST_INSERT_ID(${id}) AS written, LAST_INSERT_ID() AS seen`;
  const [row] = (await run(sql, {})).rows;
  if (row === undefined) {
    const message = "the server returned no row for a SELECT of constants. Check the proxy in front of it";
    throw new LockBackendError(message, { retryable: true, noEffect: true });
  }
  return { isMariadb: Number(row["mariadb"]) === 1, hasStaleInsertId: textOf(row["seen"]) !== id };
}

/** Builds an upsert's assignments. The first sets the insert ID to the token or to 0, and the others read that ID. */
export function decideInInsertId({ isOwn, isFree, nextToken, columns }: Grant): string {
  return `ON DUPLICATE KEY UPDATE version = CASE
    WHEN ${isOwn} THEN LAST_INSERT_ID(version)
    WHEN ${isFree} THEN LAST_INSERT_ID(${nextToken})
    ELSE ${refuse} END,
  ${assignIf("LAST_INSERT_ID() <> 0", columns)}`;
}

/**
 * Like `decideInInsertId`, for a server with a stale insert ID. The first assignment leaves a mark in `day`, and the
 * last one replaces it, so no mark is ever stored. Each assignment has to see the results of those before it.
 */
export function decideInRow({ isOwn, isFree, nextToken, columns }: Grant): string {
  return `ON DUPLICATE KEY UPDATE day = CASE
    WHEN ${isOwn} THEN ${ownMark}
    WHEN ${isFree} THEN ${freeMark}
    ELSE GREATEST(day, ${ownMark + 1}) END,
  version = CASE day WHEN ${ownMark} THEN LAST_INSERT_ID(version)
    WHEN ${freeMark} THEN LAST_INSERT_ID(${nextToken})
    ELSE ${refuse} END,
  ${assignIf(`day <= ${ownMark}`, columns)}`;
}

/** `day` comes last, because the condition may read it. */
function assignIf(isGranted: string, { claim, owner, expires, day }: Grant["columns"]): string {
  const assign = (column: string, value: string): string => `${column} = IF(${isGranted}, ${value}, ${column})`;
  return `${assign("claim", claim)}, ${assign("owner", owner)},
  ${assign("expires", expires)}, ${assign("day", day)}`;
}
