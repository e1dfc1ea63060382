import { inSchema } from "../../tables/schema-prefix.js";
import { grantedLocks } from "./advisory-locks.js";

/** Selects the `id` of every advisory lock that is held in the database. */
export const heldIds: string = `SELECT DISTINCT id FROM ${grantedLocks} ORDER BY id`;

/** Returns the claim ID to store with an exclusive holder's token, from which `holdersQuery` recognizes its session. */
export function claimInSession(claim: string, backend: string): string {
  return `${claim}@${backend}`;
}

/**
 * Builds a query for the sessions that hold the lock `:id`, with the columns `pid`, `mode`, `owner` and `token`. The
 * last two are null if no token for `:key` was issued to the session.
 */
export function holdersQuery(table: string): string {
  return `SELECT pid, CASE WHEN is_exclusive THEN 'exclusive' ELSE 'shared' END AS mode,
  coalesce(lease.owner, reader.owner) AS owner, coalesce(lease.version, reader.token) AS token
FROM (
  SELECT pid, pg_catalog.bool_or(mode = 'ExclusiveLock') AS is_exclusive
  FROM ${grantedLocks} WHERE id = CAST(:id AS text) GROUP BY pid
) AS holder
LEFT JOIN ${inSchema}"${table}" AS lease
  ON is_exclusive AND lease.key = :key AND lease.claim LIKE pg_catalog.concat('%@', pid)
LEFT JOIN LATERAL (
  SELECT owner, token FROM ${inSchema}"${table}_readers"
  WHERE NOT is_exclusive AND key = :key AND backend = pid ORDER BY token DESC LIMIT 1
) AS reader ON true
ORDER BY token, pid`;
}
