import { type ServerLeaseStatements, turns } from "../../contract/statements/leases.js";
import { corruptColumn, countable } from "../../tables/corrupt-row.js";
import { inSchema } from "../../tables/schema-prefix.js";
import { storedKey, storedKeyLength } from "../../tables/stored-key.js";
import { codeOf } from "../../transport/error-code.js";
import { utc } from "../time-zone.js";

const layout = 1;
const duplicate = 1062;
const lockWaitTimeout = 1205;

/**
 * The clock at the moment at which a row is looked at, in Unix µs, and never a local time, which goes back by an hour in autumn. Only
 * SYSDATE goes on during a statement, in the time zone of the session: it is used where that is UTC, else the time of the statement's
 * start.
 */
export const now: string = `TIMESTAMPDIFF(MICROSECOND, '1970-01-01', IF(@@time_zone = '${utc}', SYSDATE(6), UTC_TIMESTAMP(6)))`;
/** The day, in days since 1970. */
export const today: string = `(${now} DIV 86400000000)`;
// By the clock of the statement's start: an index cannot be used with a clock that goes on. `SET timestamp` changes this one; the clock beside it
// in the same condition makes that harmless.
const yesterday = "TIMESTAMPDIFF(DAY, '1970-01-01', UTC_TIMESTAMP()) - 1";
/** The time one day ago, in Unix µs. */
export const dayAgo: string = `${now} - 86400000000`;
/** The binding `:ttl` (ms), in µs. */
export const ttl: string = "CAST(:ttl AS SIGNED) * 1000";
/** True as long as the statement may take effect. */
export const notLate: string = `${now} < CAST(:deadline AS SIGNED)`;

/** Returns a statement that finds a row, with these columns, if the table is there. */
export const tableExists = (name: string, columns = "1"): string =>
  `SELECT ${columns} FROM information_schema.tables WHERE table_schema = :schema AND table_name = '${name}'`;

/**
 * The leases on MySQL and MariaDB, which have no `RETURNING` for an update: the token comes back as LAST_INSERT_ID. Times, versions and
 * days are those of PostgreSQL.
 */
export function mysqlLeases(name: string): ServerLeaseStatements {
  const table = `${inSchema}\`${name}\``;
  // Joined, because an update cannot skip a row that a transaction has locked, and must not wait for it; by force, because
  // a small table would be scanned, and others' rows be waited for.
  const joined = `STRAIGHT_JOIN ${table} AS lease FORCE INDEX (PRIMARY)`;
  const isFree = `expires <= ${now} AND ${countable("version")} AND (day >= 0 OR CAST(:turn AS SIGNED) <> 0)`;
  const day = `${today} * IF(CAST(:turn AS SIGNED) < 0, -1, 1)`;
  const update = `UPDATE (
  SELECT \`key\`, IF(claim = :claim AND expires > ${now}, version, GREATEST(version + 1, ${now})) AS next
  FROM ${table} WHERE \`key\` = :key AND (claim = :claim AND expires > ${now} OR ${isFree}) AND ${notLate}
  LIMIT 1 FOR UPDATE SKIP LOCKED
) AS free ${joined} ON lease.\`key\` = free.\`key\`
SET lease.version = LAST_INSERT_ID(free.next), lease.claim = :claim, lease.owner = :owner,
  lease.expires = ${now} + ${ttl}, lease.day = ${day}`;
  // MariaDB can refuse to wait for the row instead, which takes a third of the time. Column by column from the left: the version comes first.
  const updateAtOnce = `SET STATEMENT innodb_lock_wait_timeout = 0 FOR UPDATE ${table}
SET version = LAST_INSERT_ID(IF(claim = :claim AND expires > ${now}, version, GREATEST(version + 1, ${now}))),
  claim = :claim, owner = :owner, expires = ${now} + ${ttl}, day = ${day}
WHERE \`key\` = :key AND (claim = :claim AND expires > ${now} OR ${isFree}) AND ${notLate}`;
  let isMariadb: boolean | undefined;
  const look = `SELECT ${now} AS clock, (SELECT IF(expires > ${now}, claim, X'') FROM ${table} WHERE \`key\` = :key) AS holder,
  (SELECT expires <= ${now} FROM ${table} WHERE \`key\` = :key) AS free,
  (SELECT ${corruptColumn(now, 1_000)} FROM ${table} WHERE \`key\` = :key) AS odd`;
  const insert = `INSERT INTO ${table} (\`key\`, claim, owner, version, expires, day)
SELECT :key, :claim, :owner, LAST_INSERT_ID(${now}), ${now} + ${ttl}, ${today} FROM DUAL WHERE ${notLate}`;
  // Changes nothing, and is refused like any other write while somebody has locked the whole table.
  const touch = `UPDATE ${table} SET day = day WHERE FALSE`;
  // Column by column from the left, so that the version comes last; 0 says that none can follow it.
  const bump = `INSERT INTO ${table} (\`key\`, claim, owner, version, expires, day)
VALUES (:key, :claim, :owner, LAST_INSERT_ID(${now}), 0, ${today}) ON DUPLICATE KEY UPDATE
  claim = IF(${countable("version")}, :claim, claim), owner = IF(${countable("version")}, :owner, owner),
  day = IF(${countable("version")}, ${today}, day),
  version = IF(${countable("version")}, LAST_INSERT_ID(GREATEST(version + 1, ${now})), IF(LAST_INSERT_ID(0) = 0, version, NULL))`;
  const mark = `INSERT INTO ${table} (\`key\`, claim, owner, version, expires, day)
VALUES ('', '', 'layout of dlock', ${layout}, ${2n ** 63n - 1n}, 2147483647) ON DUPLICATE KEY UPDATE day = 2147483647`;
  return {
    layout,
    stored: storedKey,
    schema: [
      `CREATE TABLE IF NOT EXISTS ${table} (
  \`key\` VARBINARY(${storedKeyLength}) NOT NULL PRIMARY KEY, -- the lock (the row without a key tells the layout)
  claim VARBINARY(255) NOT NULL,             -- who has the lease (empty once it was given up)
  owner TEXT CHARACTER SET utf8mb4 NOT NULL, -- the label of that claim, for people
  version BIGINT NOT NULL,                   -- the fencing token
  expires BIGINT NOT NULL,                   -- when the lease ends, in microseconds since 1970
  day INT NOT NULL,                          -- of the last acquisition, in days since 1970
  KEY (day)
) ENGINE=InnoDB`,
      mark,
    ],
    mark,
    exists: tableExists(name),
    look: `SELECT version AS layout, ${now} AS clock FROM ${table} WHERE \`key\` = ''`,
    async take(run, bindings) {
      // MySQL takes the first term for a comment.
      isMariadb ??= Number((await run("SELECT /*M! 1 + */ 0 AS mariadb", {})).rows[0]?.["mariadb"]) === 1;
      const updated = await (isMariadb ? run(updateAtOnce, bindings).catch(unlessLocked) : run(update, bindings));
      if (updated !== undefined && updated.affected > 0) return { token: updated.insertId };
      if (bindings.turn === turns.early) return {};
      const [found] = (await run(look, { key: bindings.key })).rows;
      const clock = Number(found?.["clock"]);
      const holder = found?.["holder"] as Uint8Array | null | undefined;
      const column = found?.["odd"] as "version" | "expires" | null | undefined;
      // Nobody holds it, and yet it could not be taken.
      if (updated === undefined && Number(found?.["free"]) === 1) await run(touch, {});
      if (holder) return { clock, holder: Buffer.from(holder).toString(), corrupt: column ?? undefined };
      try {
        const inserted = await run(insert, bindings);
        return inserted.affected > 0
          ? { token: inserted.insertId }
          : { clock: Math.max(clock, Number(bindings.deadline)) };
      } catch (error) {
        // Somebody else was first, or has yet to commit.
        const code = codeOf(error);
        if (code !== duplicate && code !== lockWaitTimeout) throw error;
        if (code === lockWaitTimeout) await run(touch, {});
        return { clock };
      }
    },
    async nextToken(run, bindings) {
      const { insertId } = await run(bump, bindings);
      return insertId === 0n ? undefined : insertId;
    },
    raiseAny: `UPDATE ${table} SET version = greatest(version, CAST(:floor AS SIGNED)), day = ${today} WHERE \`key\` = :key`,
    last: `SELECT claim, owner, version AS token FROM ${table} WHERE \`key\` = :key`,
    renew: `UPDATE ${table} SET expires = ${now} + ${ttl} WHERE \`key\` = :key AND claim = :claim AND expires > ${now}`,
    renewAll: `UPDATE (
  SELECT \`key\` FROM ${table} FORCE INDEX (PRIMARY) WHERE \`key\` IN (:keys) AND claim IN (:claims) AND expires > ${now} LIMIT 1000 FOR UPDATE SKIP LOCKED
) AS own ${joined} ON lease.\`key\` = own.\`key\` SET lease.expires = ${now} + ${ttl}`,
    raise: `UPDATE ${table} SET version = GREATEST(version, CAST(:floor AS SIGNED))
WHERE \`key\` = :key AND claim = :claim AND expires > ${now}`,
    // MySQL assigns columns from left to right, so `claim` has to come last. The `+ 1` makes every matched row count as
    // affected, also on a connection without the flag FOUND_ROWS.
    transfer: `UPDATE ${table} SET
  version = IF(claim = :claim, version, GREATEST(version + 1, ${now})),
  expires = GREATEST(IF(claim = :claim, expires + 1, 0), ${now} + ${ttl}),
  owner = IF(claim = :claim, owner, :owner),
  claim = :claim
WHERE \`key\` = :key AND expires > ${now} AND ${notLate}
  AND (claim = :claim OR claim = :source AND ${countable("version")})`,
    giveUp: `UPDATE ${table} SET claim = '', expires = 0 WHERE \`key\` = :key AND claim = :claim`,
    giveUpAll: `UPDATE (
  SELECT \`key\` FROM ${table} FORCE INDEX (PRIMARY) WHERE \`key\` IN (:keys) AND claim IN (:claims) LIMIT 1000 FOR UPDATE SKIP LOCKED
) AS own ${joined} ON lease.\`key\` = own.\`key\` SET lease.claim = '', lease.expires = 0`,
    // GREATEST: with the smallest time the difference would overflow, and the answer about all other keys be lost.
    remaining: `SELECT \`key\`, (GREATEST(expires, ${now}) - ${now}) / 1000 AS remaining FROM ${table} WHERE \`key\` IN (:keys)`,
    holder: `SELECT claim, owner, version AS token, (expires - ${now}) / 1000 AS remaining FROM ${table}
WHERE \`key\` = :key AND claim <> '' AND expires > ${now}`,
    keys: `SELECT \`key\`, HEX(\`key\`) AS position FROM ${table} WHERE \`key\` > UNHEX(:after) AND (:all = 1 OR expires > ${now}) ORDER BY \`key\` LIMIT 1000`,
    evict: `UPDATE ${table} SET claim = '', expires = 0 WHERE \`key\` = :key AND claim = :claim
  AND version = CAST(:version AS SIGNED) AND expires > ${now}`,
    revoke: `UPDATE ${table} SET claim = :revoked
WHERE \`key\` = :key AND claim = :claim AND version = CAST(:version AS SIGNED) AND expires > ${now}`,
    sweep: `DELETE lease FROM (
  SELECT \`key\` FROM ${table} WHERE day < ${yesterday} AND version >= 0 AND version < ${dayAgo} AND expires < ${dayAgo}
  LIMIT 128 FOR UPDATE SKIP LOCKED
) AS old ${joined} ON lease.\`key\` = old.\`key\``,
    sweepFor: 2_000,
  };
}

/** Returns nothing if the error says that somebody else has locked the row. */
function unlessLocked(error: unknown): undefined {
  if (codeOf(error) !== lockWaitTimeout) throw error;
}
