import type { ReaderStatements } from "../../contract/statements/readers.js";
import { inSchema } from "../../tables/schema-prefix.js";
import { storedKeyLength } from "../../tables/stored-key.js";
import { assertWritable } from "../read-only.js";
import { dayAgo } from "./clock.js";

export function mysqlReaders(table: string): ReaderStatements {
  const name = `${table}_readers`;
  const readers = `${inSchema}\`${name}\``;
  return {
    name,
    schema: [
      `CREATE TABLE IF NOT EXISTS ${readers} (
  \`key\` VARBINARY(${storedKeyLength}) NOT NULL,             -- lock name
  claim VARBINARY(255) NOT NULL,             -- unique ID of the shared lock holder
  owner TEXT CHARACTER SET utf8mb4 NOT NULL, -- client label for diagnostics, by default host and PID
  token BIGINT NOT NULL,                     -- fencing token, increases with each acquisition
  PRIMARY KEY (\`key\`, claim)
) ENGINE=InnoDB`,
    ],
    add: `INSERT INTO ${readers} (\`key\`, claim, owner, token) SELECT :key, :claim, :owner, :token FROM DUAL WHERE ${assertWritable}
ON DUPLICATE KEY UPDATE token = VALUES(token)`,
    remove: `DELETE FROM ${readers} WHERE \`key\` = :key AND claim = :claim AND ${assertWritable}`,
    lock: `SELECT 1 FROM ${readers} WHERE \`key\` = :key AND claim = :claim AND ${assertWritable} FOR UPDATE`,
    locked: `SELECT owner, token FROM ${readers} WHERE \`key\` = :key
AND claim NOT IN (SELECT claim FROM ${readers} WHERE \`key\` = :key FOR UPDATE SKIP LOCKED)`,
    sweep: `DELETE reader FROM (
  SELECT \`key\`, claim FROM ${readers}
  WHERE token < ${dayAgo} LIMIT 128 FOR UPDATE SKIP LOCKED
) AS old STRAIGHT_JOIN ${readers} AS reader FORCE INDEX (PRIMARY) ON reader.\`key\` = old.\`key\` AND reader.claim = old.claim
WHERE ${assertWritable}`,
  };
}
