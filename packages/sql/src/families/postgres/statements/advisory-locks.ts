import { createHash } from "node:crypto";
import type { AdvisoryLockStatements } from "../../contract/statements/advisory-locks.js";
import { inSchema } from "../../tables/schema-prefix.js";
import { counted, countToken } from "./leases.js";

/**
 * The number that is locked for a key; such locks are of one database. It leaves out the schema, as in all releases: providers with different
 * schemas wait for each other.
 */
export function advisoryNumber(table: string, key: string): string {
  return String(createHash("sha256").update(`${table}:${key}`).digest().readBigInt64BE());
}

/** Frees all such locks of the session. */
export const freeAll = "SELECT pg_catalog.pg_advisory_unlock_all()";

const number = "CAST(:id AS bigint)";

/** The sessions that have such a lock in a mode, and a condition on them. */
const granted = (id: string, mode: "ExclusiveLock" | "ShareLock") => `pg_catalog.pg_locks
JOIN pg_catalog.pg_database ON pg_database.oid = pg_locks.database AND datname = pg_catalog.current_database()
WHERE locktype = 'advisory' AND objsubid = 1 AND granted AND mode = '${mode}'
AND (CAST(classid AS bigint) << 32) | CAST(objid AS bigint) = ${id}`;

/** A row if a claim has the lock alone. A transaction of the application has it in both modes, and counts no token. `id` is an expression. */
export function advisoryHeld(id: string): string {
  return `SELECT 1 AS held FROM ${granted(id, "ExclusiveLock")}
AND pid NOT IN (SELECT pid FROM ${granted(id, "ShareLock")} AND pid IS NOT NULL)`;
}

/**
 * Returns statements for one transaction, of which the last one takes the locks that are free, and counts their tokens. `wanted` is a source
 * of rows with `id`, `key`, `claim` and `owner`. The rows of the table are looked at after the locks were taken, whatever the snapshot of the
 * statement: ON CONFLICT goes by the latest version. Not for a wait: the statement locks the table of leases, and whoever changes that table
 * would wait for it, and everybody else behind him.
 *
 * It locks the table before it looks at the lock: so it must not wait for long. That is set before it, since its own settings would come
 * after the table.
 */
export const takeAndCount = (table: string, wanted: string): readonly string[] => [
  "SELECT pg_catalog.set_config('lock_timeout', '200ms', true)",
  `WITH lock AS (
  SELECT key, claim, owner, pg_catalog.pg_try_advisory_lock(id) AS taken FROM ${wanted}
), counted AS (
${countToken(`${inSchema}"${table}"`, `SELECT key, claim, owner, ${counted} FROM lock WHERE taken`)}
) SELECT claim, taken, token FROM lock LEFT JOIN counted USING (claim)`,
];

const waitToShare = `CAST(pg_catalog.pg_advisory_lock_shared(${number}) AS text) = ''`;

/** The locks by number of PostgreSQL. */
export const postgresAdvisoryLocks: AdvisoryLockStatements = {
  idOf: advisoryNumber,
  exclusive: {
    take: `SELECT pg_catalog.pg_try_advisory_lock(${number}) AS taken`,
    wait: `SELECT CAST(pg_catalog.pg_advisory_lock(${number}) AS text) = '' AS taken`,
    free: `SELECT pg_catalog.pg_advisory_unlock(${number})`,
  },
  together: {
    free: `SELECT pg_catalog.pg_advisory_unlock(CAST(id AS bigint))
FROM pg_catalog.json_array_elements_text(CAST(:ids AS json)) AS id`,
    take: (table) =>
      takeAndCount(
        table,
        "pg_catalog.json_to_recordset(CAST(:wanted AS json)) AS wanted (id bigint, key text, claim text, owner text)",
      ),
  },
  shared: {
    take: `SELECT pg_catalog.pg_try_advisory_lock_shared(${number}) AS taken`,
    wait: `SELECT ${waitToShare} AS taken`,
    free: `SELECT pg_catalog.pg_advisory_unlock_shared(${number})`,
  },
  // The locks of one session do not exclude each other. This form is granted at once although it could wait; the one that
  // does not wait is refused while a writer waits.
  downgrade: `SELECT CASE WHEN ${waitToShare} THEN pg_catalog.pg_advisory_unlock(${number}) END AS taken`,
  freeAll,
  held: advisoryHeld(number),
  // One session has at most one lock of an id, so that what earlier ones left there under its number is older.
  readers: (table) => `SELECT DISTINCT ON (backend) owner, token FROM ${inSchema}"${table}_readers" WHERE key = :key
AND backend IN (SELECT pid FROM ${granted(number, "ShareLock")}) ORDER BY backend, token DESC`,
};
