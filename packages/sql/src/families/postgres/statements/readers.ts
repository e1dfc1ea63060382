import type { ReaderStatements } from "../../contract/statements/readers.js";
import { inSchema } from "../../tables/schema-prefix.js";
import { grantedLocks } from "./advisory-locks.js";
import { dayAgo } from "./leases.js";

export function postgresReaders(table: string): ReaderStatements {
  const name = `${table}_readers`;
  const readers = `${inSchema}"${name}"`;
  return {
    name,
    schema: [
      `CREATE TABLE IF NOT EXISTS ${readers} (
  key text COLLATE "C" NOT NULL, -- lock name
  claim text NOT NULL,           -- unique ID of the shared lock holder
  owner text NOT NULL,           -- client label for diagnostics, by default host and PID
  token bigint NOT NULL,         -- fencing token, increases with each acquisition
  backend integer NOT NULL,      -- backend PID of the holder (advisory strategy only)
  PRIMARY KEY (key, claim)
)`,
    ],
    add: `INSERT INTO ${readers} (key, claim, owner, token, backend) VALUES (:key, :claim, :owner, :token, :backend)
ON CONFLICT (key, claim) DO UPDATE SET token = excluded.token, backend = excluded.backend`,
    remove: `DELETE FROM ${readers} WHERE key = :key AND claim = :claim`,
    lock: `SELECT 1 FROM ${readers} WHERE key = :key AND claim = :claim FOR UPDATE`,
    locked: `SELECT owner, token FROM ${readers} WHERE key = :key
AND claim NOT IN (SELECT claim FROM ${readers} WHERE key = :key FOR UPDATE SKIP LOCKED)`,
    sweep: `DELETE FROM ${readers} WHERE (key, claim) IN (SELECT key, claim FROM ${readers}
WHERE token < ${dayAgo} AND backend NOT IN (SELECT pid FROM ${grantedLocks} WHERE mode = 'ShareLock' AND pid IS NOT NULL)
LIMIT 128 FOR UPDATE SKIP LOCKED)`,
  };
}
