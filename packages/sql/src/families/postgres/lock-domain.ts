import type { QuerySession } from "../contract/session.js";
import type { LockDomain } from "../contract/transaction-family.js";

/** The privilege is checked first, because a failed statement would abort the application's transaction. */
const findDatabase = `SELECT CAST(pg_catalog.current_database() AS pg_catalog.text) AS name,
  CASE WHEN pg_catalog.has_function_privilege('pg_catalog.pg_postmaster_start_time()', 'EXECUTE')
    AND pg_catalog.has_function_privilege('pg_catalog.pg_is_in_recovery()', 'EXECUTE') THEN 'yes' ELSE 'no' END AS may`;

/**
 * Unlike the system identifier, the start time also tells a server from its clone. A standby returns no row, because a
 * pooler may have sent only this statement there.
 */
const findServer = `SELECT CAST(CAST(extract(epoch FROM pg_catalog.pg_postmaster_start_time()) * 1000000 AS bigint) AS pg_catalog.text) AS started
WHERE NOT pg_catalog.pg_is_in_recovery()`;

/** Each PostgreSQL database has its own tables and advisory locks. */
export async function findLockDomain(query: QuerySession): Promise<LockDomain> {
  // Some libraries rename columns.
  const [database, mayIdentify] = Object.values((await query(findDatabase))[0] ?? {});
  const [startedAt] = mayIdentify === "yes" ? Object.values((await query(findServer))[0] ?? {}) : [];
  return { server: startedAt?.toString(), database: database?.toString() };
}
