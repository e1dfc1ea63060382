import {
  maxWriterTtlMs,
  groupColumn as group,
  emptyGroupExpiry,
  type HolderStatements,
  holderTable,
  isGroupClaim,
  legacyGroupColumn,
  writerGroup,
} from "../../contract/statements/holders.js";
import { isStaleQueueEntry, queueGroup as queued } from "../../contract/statements/queue.js";
import { inSchema } from "../../tables/schema-prefix.js";
import { storedKeyLength } from "../../tables/stored-key.js";
import {
  beforeDeadline,
  dayAgo,
  encodeForJson,
  hexColumn,
  isClockRunning,
  mayRenew,
  now,
  tableExists,
  today,
  ttl,
} from "./leases.js";

/**
 * The group name in the row of a claim that has not joined a group yet. It never equals a lease's `claim`, not even the
 * empty `claim` of a free lease.
 */
const pendingGroup = "nobody";

/**
 * The statements for shared leases on MySQL and MariaDB. A single statement cannot insert into one table and update
 * another, so a join first inserts an inert holder row, and then updates that row and the lease together. Statements
 * that write always read the latest committed data, so the locked lease is consistent with the holder rows.
 */
export function mysqlHolders(name: string): HolderStatements {
  const [leases, holders] = [`${inSchema}\`${name}\``, `${inSchema}\`${holderTable(name)}\``];
  // Only rows of waiting claims can be stale, because a live waiter keeps rewriting its row. A hold that was granted
  // while the clock was ahead is still valid.
  const maxWriterTtlUs = maxWriterTtlMs * 1_000;
  const stale = `${group} IN ('${writerGroup}', '${pendingGroup}') AND expires > ${now} + ${maxWriterTtlUs}`;
  // Reuse `lease.clock`, because reading the clock costs more than everything else that is done for a row.
  const isAlive = `holder.${group} = lease.claim AND holder.expires > lease.clock`;
  const isUnchanged = "claim = :seen AND version = CAST(:version AS SIGNED) AND expires = CAST(:until AS SIGNED)";
  // Force every statement to lock the lease row first, so that concurrent writers queue up on that row.
  const joinLeaseAndHolder = (
    key: string,
    claims = ":claim",
  ) => `STRAIGHT_JOIN ${leases} AS lease FORCE INDEX (PRIMARY) ON lease.\`key\` = ${key}
STRAIGHT_JOIN ${holders} AS mine FORCE INDEX (PRIMARY) ON mine.\`key\` = lease.\`key\` AND mine.claim IN (${claims})`;
  // The LIMIT stops the optimizer from merging the subquery, which would read the clock once for each table.
  const moment = `(SELECT ${now} + ${ttl} AS ends LIMIT 1) AS moment ${joinLeaseAndHolder(":key", ":claims")}`;
  // MySQL applies assignments from left to right. `expires` must come last, because every condition reads it.
  const overwriteIfExpired = ["owner", "token", group, "expires"].map(
    (column) => `${column} = IF(expires <= ${now}, VALUES(${column}), ${column})`,
  );
  // An unexpired row is left unchanged, because another attempt of the same claim may have joined already.
  const insertPendingRows = `INSERT INTO ${holders} (\`key\`, claim, ${group}, owner, token, expires)
SELECT :key, id, '${pendingGroup}', CONVERT(UNHEX(label) USING utf8mb4), place, ${now} FROM JSON_TABLE(:entering, '$[*]' COLUMNS (
  id VARCHAR(100) CHARACTER SET utf8mb4 PATH '$.claim', ${hexColumn("label", "owner")}, place INT PATH '$.place'
)) AS wanted ON DUPLICATE KEY UPDATE ${overwriteIfExpired.join(", ")}`;
  // Convert the claim's queue entry, if it has one, into the pending row. Otherwise, the deletion of that entry could
  // remove the row between this statement and the next.
  const insertPendingRow = `INSERT INTO ${holders} (\`key\`, claim, ${group}, owner, token, expires) VALUES (:key, :claim, '${pendingGroup}', '', 0, ${now})
ON DUPLICATE KEY UPDATE expires = IF(${group} = '${queued}', ${now}, expires),
  ${group} = IF(${group} = '${queued}', '${pendingGroup}', ${group})`;
  // The join does not trust the index in a pending row's `token`. A late insert from an earlier batch can overwrite it,
  // and two claims with the same index would share one permit and one token.
  const place = "(FIELD(mine.claim, :claims) - 1)";
  // It is safe to wait for a group's lease, because only dlock's own statements lock that row. A free lease must be
  // skipped if it is locked, because an application transaction may keep it locked for a long time.
  const joinStatement = (locked: "" | "SKIP LOCKED") => `UPDATE (
  SELECT \`key\`, GREATEST(version + 1, ${now}) AS next, ${now} + ${ttl} AS ends,
    CAST(:room AS SIGNED) - (SELECT COUNT(*) FROM ${holders} AS other
      WHERE other.\`key\` = :key AND other.${group} = :group AND other.expires > ${now}) AS room
  FROM ${leases} WHERE \`key\` = :key AND (${isUnchanged} OR claim = :group AND expires > ${now}) AND ${beforeDeadline} LIMIT 1 FOR UPDATE ${locked}
) AS free ${joinLeaseAndHolder("free.`key`", ":claims")} AND mine.${group} = '${pendingGroup}' AND ${place} < free.room
SET lease.version = free.next + CAST(:count AS SIGNED) - 1, lease.claim = :group, lease.owner = :owner,
  lease.expires = GREATEST(lease.expires + 1, free.ends), lease.day = ${today},
  mine.token = LAST_INSERT_ID(free.next + ${place}), mine.${group} = :group, mine.expires = free.ends`;
  const [joinGroup, beginGroup] = [joinStatement(""), joinStatement("SKIP LOCKED")];
  const tokens = `SELECT mine.claim, CAST(mine.token AS CHAR) AS token FROM ${leases} AS lease JOIN ${holders} AS mine ON mine.\`key\` = lease.\`key\`
WHERE lease.\`key\` = :key AND mine.claim IN (:claims) AND mine.${group} = lease.claim AND mine.expires > ${now}`;
  const downgrade = `UPDATE (SELECT 1 AS one LIMIT 1) AS moment ${joinLeaseAndHolder(":key")}
SET lease.claim = :group, mine.${group} = :group, mine.owner = lease.owner, mine.token = lease.version,
  mine.expires = lease.expires
WHERE lease.claim = :claim AND lease.expires > ${now}`;
  return {
    schema: [
      `CREATE TABLE IF NOT EXISTS ${holders} (
  \`key\` VARBINARY(${storedKeyLength}) NOT NULL,             -- the lock, of a lease that several share
  claim VARBINARY(100) NOT NULL,             -- one of those who share it
  holder_group VARBINARY(255) NOT NULL,           -- what the lease has in place of a claim while they do ("${writerGroup}": it waits to write)
  owner TEXT CHARACTER SET utf8mb4 NOT NULL, -- the label of that claim, for people
  token BIGINT NOT NULL,                     -- its fencing token
  expires BIGINT NOT NULL,                   -- when its time ends, in microseconds since 1970 (the lease lasts as long as the last one)
  PRIMARY KEY (\`key\`, claim)
) ENGINE=InnoDB`,
    ],
    exists: tableExists(
      holderTable(name),
      `(SELECT COUNT(*) FROM information_schema.columns AS found
  WHERE found.table_schema = :schema AND found.table_name = '${holderTable(name)}' AND found.column_name = '${legacyGroupColumn}') AS old`,
    ),
    unitsPerMs: 1_000n,
    encodeForJson,
    insertLease: `INSERT INTO ${leases} (\`key\`, claim, owner, version, expires, day) VALUES (:key, '', '', 0, 0, ${today})
ON DUPLICATE KEY UPDATE version = version`,
    readOccupancy: `SELECT lease.\`key\`, lease.claim, CAST(lease.version AS CHAR) AS version, CAST(lease.expires AS CHAR) AS expires,
  CAST(lease.clock AS CHAR) AS clock, COUNT(CASE WHEN ${isAlive} THEN 1 END) AS others,
  CAST(MIN(CASE WHEN ${isAlive} THEN holder.expires END) AS CHAR) AS first,
  CAST(MAX(CASE WHEN ${isAlive} THEN holder.expires END) AS CHAR) AS last,
  CAST(MAX(CASE WHEN holder.${group} = '${writerGroup}' AND holder.expires <= lease.clock + ${maxWriterTtlUs} THEN holder.expires END) AS CHAR) AS writers,
  COUNT(CASE WHEN holder.${group} IN ('${writerGroup}', '${pendingGroup}') AND holder.expires > lease.clock + ${maxWriterTtlUs} THEN 1 END) AS stale, lease.present
FROM (
  SELECT \`key\`, claim, version, expires, ${now} AS clock, (SELECT COUNT(*) FROM ${holders} AS mine WHERE
    mine.\`key\` = lease.\`key\` AND mine.claim IN (:claims) AND mine.${group} = lease.claim AND mine.expires > ${now}) AS present
  FROM ${leases} AS lease WHERE \`key\` IN (:keys) LIMIT 1000
) AS lease
LEFT JOIN ${holders} AS holder ON holder.\`key\` = lease.\`key\`
GROUP BY lease.\`key\`, lease.claim, lease.version, lease.expires, lease.clock, lease.present`,
    async join(run, bindings) {
      const { key, claims, seen } = bindings;
      await run(insertPendingRows, bindings);
      const { affected, insertId } = await run(bindings.group === seen ? joinGroup : beginGroup, bindings);
      if (affected === 0) return [];
      return claims.length === 1 ? [{ claim: claims[0], token: insertId }] : (await run(tokens, { key, claims })).rows;
    },
    tokens,
    renew: `UPDATE ${moment} SET lease.expires = GREATEST(lease.expires + 1, moment.ends), mine.expires = moment.ends
WHERE lease.claim = mine.${group} AND mine.expires > ${now} AND ${mayRenew("mine.expires", "moment.ends")}`,
    // Without a running clock, a stalled statement could revive a permit that has expired and gone to another claim.
    // That claim's join has changed the version.
    lengthen: `UPDATE ${moment}
SET lease.expires = GREATEST(lease.expires + 1, moment.ends), mine.expires = GREATEST(mine.expires + 1, moment.ends)
WHERE lease.claim = mine.${group} AND mine.expires > ${now} AND ${beforeDeadline}
  AND (${isClockRunning} OR lease.version = CAST(:version AS SIGNED))`,
    extraRenewedRows: 1,
    readHold: `SELECT mine.claim, mine.expires, ${now} AS clock FROM ${leases} AS lease, ${holders} AS mine
WHERE lease.\`key\` = :key AND mine.\`key\` = :key AND mine.claim IN (:claim, :revoked)
  AND mine.${group} = lease.claim AND mine.expires > ${now}`,
    raise: `UPDATE (SELECT CAST(:floor AS SIGNED) AS floor LIMIT 1) AS moment ${joinLeaseAndHolder(":key")}
SET lease.version = GREATEST(lease.version, moment.floor)
WHERE lease.claim = mine.${group} AND mine.expires > ${now}`,
    async downgrade(run, bindings) {
      await run(insertPendingRow, bindings);
      return (await run(downgrade, bindings)).affected > 0;
    },
    leave: `DELETE FROM ${holders} WHERE \`key\` = :key AND claim IN (:claims)`,
    deletePending: `DELETE FROM ${holders} WHERE \`key\` = :key AND claim IN (:claims) AND ${group} = '${pendingGroup}'`,
    syncLease: `UPDATE (
  SELECT \`key\`, claim, (SELECT MAX(other.expires) FROM ${holders} AS other
    WHERE other.\`key\` = lease.\`key\` AND other.${group} = lease.claim HAVING MAX(other.expires) > ${now}) AS last
  FROM ${leases} AS lease WHERE \`key\` = :key AND ${isGroupClaim("claim")} LIMIT 1 FOR UPDATE
) AS seen STRAIGHT_JOIN ${leases} AS lease FORCE INDEX (PRIMARY) ON lease.\`key\` = seen.\`key\`
SET lease.claim = IF(seen.last IS NULL, '', seen.claim), lease.expires = COALESCE(seen.last, ${emptyGroupExpiry})`,
    addWaitingWriter: `INSERT INTO ${holders} (\`key\`, claim, ${group}, owner, token, expires)
VALUES (:key, :claim, '${writerGroup}', '', 0, ${now} + ${ttl})
ON DUPLICATE KEY UPDATE expires = IF(${group} IN ('${writerGroup}', '${queued}'), ${now} + ${ttl}, expires),
  ${group} = IF(${group} = '${queued}', '${writerGroup}', ${group})`,
    revoke: `UPDATE ${holders} SET claim = :revoked WHERE \`key\` = :key AND claim = :claim AND token = CAST(:token AS SIGNED)`,
    holders: `SELECT claim, owner, CAST(token AS CHAR) AS token, (expires - ${now}) / 1000 AS remaining FROM ${holders}
WHERE \`key\` = :key AND ${group} = :group AND expires > ${now} ORDER BY ${holders}.token`,
    evict: `DELETE FROM ${holders} WHERE \`key\` = :key AND claim = :claim AND token = CAST(:token AS SIGNED)`,
    deleteStale: `DELETE FROM ${holders} WHERE \`key\` IN (:keys) AND ${stale}`,
    sweep: `DELETE old FROM (
  SELECT \`key\`, claim FROM ${holders} WHERE expires < ${dayAgo} OR (${stale}) OR (${isStaleQueueEntry(now)})
  LIMIT 128 FOR UPDATE SKIP LOCKED
) AS dead STRAIGHT_JOIN ${holders} AS old FORCE INDEX (PRIMARY) ON old.\`key\` = dead.\`key\` AND old.claim = dead.claim`,
  };
}
