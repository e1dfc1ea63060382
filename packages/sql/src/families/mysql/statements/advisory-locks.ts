import { createHash } from "node:crypto";
import { waitSliceMs } from "../../contract/session.js";
import type { AdvisoryLockStatements } from "../../contract/statements/advisory-locks.js";

/**
 * An SQL expression for the lock's name. It includes the database because named locks are server-wide, and it is hashed
 * because their names are short and case-insensitive.
 */
export const lockName = "CONCAT('dlock:', LEFT(SHA2(CONCAT(:schema, :id), 256), 48))";

/** Returns the value to bind as `:id` in `lockName`. */
export function lockId(table: string, key: string): string {
  return createHash("sha256").update(`${table}:${key}`).digest().toString("hex");
}

/** Advisory locks on MySQL and MariaDB, built on GET_LOCK, which has no shared mode. */
export const mysqlAdvisoryLocks: AdvisoryLockStatements = {
  idOf: lockId,
  exclusive: {
    take: `SELECT GET_LOCK(${lockName}, 0) AS taken`,
    wait: `SELECT GET_LOCK(${lockName}, ${Math.ceil(waitSliceMs / 1_000)}) AS taken`,
    free: `SELECT RELEASE_LOCK(${lockName})`,
  },
  held: `SELECT 1 AS held FROM DUAL WHERE IS_USED_LOCK(${lockName}) IS NOT NULL`,
};
