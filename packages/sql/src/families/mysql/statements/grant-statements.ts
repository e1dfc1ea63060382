import { canIncrement, corruptColumn } from "../../tables/corrupt-row.js";
import { assertWritable } from "../read-only.js";
import { beforeDeadline, isOld, now, today, ttl } from "./clock.js";
import { decideInInsertId, decideInRow, type ServerBehavior } from "./grant-decision.js";
import { hexColumn } from "./json-table.js";

/** The upserts that acquire one lease and a batch of leases. */
export interface Upserts {
  readonly one: string;
  readonly all: string;
}

const precedenceBinding = "CAST(:precedence AS SIGNED)";
const isFreeFor = (precedence: string): string =>
  `expires <= ${now} AND ${canIncrement("version")} AND (day >= 0 OR ${precedence} <> 0)`;
const dayFor = (precedence: string): string => `${today} * IF(${precedence} < 0, -1, 1)`;
const isFree = isFreeFor(precedenceBinding);

/** Builds the statement that finds out why an upsert was refused. */
export const readLease = (table: string): string =>
  `SELECT ${now} AS clock, (SELECT IF(expires > ${now}, claim, X'') FROM ${table} WHERE \`key\` = :key) AS holder,
  (SELECT expires <= ${now} FROM ${table} WHERE \`key\` = :key) AS free,
  (SELECT ${isOld} AND ${isFree} FROM ${table} WHERE \`key\` = :key) AS is_old,
  (SELECT ${corruptColumn(now, 1_000)} FROM ${table} WHERE \`key\` = :key) AS odd`;

export const insertLease = (table: string): string =>
  `INSERT INTO ${table} (\`key\`, claim, owner, version, expires, day)
SELECT :key, :claim, :owner, LAST_INSERT_ID(${now}), ${now} + ${ttl}, ${today} FROM DUAL WHERE ${beforeDeadline}`;

/**
 * Builds the statement of a take-over. An UPDATE has no SKIP LOCKED, so it joins a SELECT that does. The `+ 1` makes a
 * second copy count as affected, also on a connection without the flag FOUND_ROWS.
 */
export const moveLease = (table: string): string => `UPDATE (
  SELECT \`key\`, IF(claim = :claim, version, GREATEST(version + 1, ${now})) AS token,
    IF(claim = :claim, expires + 1, ${now} + ${ttl}) AS ends
  FROM ${table} FORCE INDEX (PRIMARY) WHERE \`key\` = :key AND expires > ${now}
    AND (claim = :claim OR claim = :source AND ${canIncrement("version")} AND ${beforeDeadline})
  LIMIT 1 FOR UPDATE SKIP LOCKED
) AS held STRAIGHT_JOIN ${table} AS lease FORCE INDEX (PRIMARY) ON lease.\`key\` = held.\`key\`
SET lease.claim = :claim, lease.owner = :owner, lease.version = LAST_INSERT_ID(held.token), lease.expires = held.ends
WHERE ${assertWritable}`;

/** Builds the statements that acquire one lease and a batch. One upsert serves new and known keys. */
export function upsertsFor(table: string, { isMariadb, hasStaleInsertId }: ServerBehavior): Upserts {
  const insert = insertLease(table);
  const grantIfFree = (claim: string, owner: string, duration: string, precedence: string): string =>
    (hasStaleInsertId ? decideInRow : decideInInsertId)({
      isOwn: `claim = ${claim} AND expires > ${now}`,
      isFree: `${isFreeFor(precedence)} AND ${beforeDeadline}`,
      nextToken: `GREATEST(version + 1, ${now})`,
      columns: { claim, owner, expires: `GREATEST(expires, ${now} + ${duration})`, day: dayFor(precedence) },
    });
  const updateIfFree = grantIfFree(":claim", ":owner", ttl, precedenceBinding);
  // An insert ID is only one token, so a second statement of the same request reads the tokens of a batch.
  const upsertAll = (condition: string): string => `INSERT INTO ${table} (\`key\`, claim, owner, version, expires, day)
SELECT UNHEX(hex_key), UNHEX(hex_claim), CONVERT(UNHEX(hex_owner) USING utf8mb4), ${now}, ${now} + ttl_ms * 1000, ${today}
FROM JSON_TABLE(:leases, '$[*]' COLUMNS (${hexColumn("hex_key", "key")}, ${hexColumn("hex_claim", "claim")},
  ${hexColumn("hex_owner", "owner")}, ttl_ms BIGINT PATH '$.ttl', precedence INT PATH '$.precedence')) AS wanted
WHERE ${beforeDeadline} AND (${condition})
${grantIfFree("UNHEX(hex_claim)", "CONVERT(UNHEX(hex_owner) USING utf8mb4)", "ttl_ms * 1000", "precedence")};
SELECT \`key\`, claim, version AS token FROM ${table} WHERE \`key\` IN (:keys) AND claim IN (:claims) AND expires > ${now}`;
  if (isMariadb) {
    // A decision in the row gives two holders in the mode SIMULTANEOUS_ASSIGNMENT, which a pooled session may have.
    const mode = hasStaleInsertId ? ", sql_mode = 'STRICT_ALL_TABLES'" : "";
    const settings = `SET STATEMENT innodb_lock_wait_timeout = 0${mode} FOR`;
    return { one: `${settings} ${insert} ${updateIfFree}`, all: `${settings} ${upsertAll("TRUE")}` };
  }
  // MySQL cannot disable lock waits, so it writes only if it has locked the row or finds none. Above READ COMMITTED,
  // as behind a pooler, that second lookup would wait for a locked row, so a new key is left to the separate insert.
  const one = `${insert} AND (
  EXISTS (SELECT 1 FROM ${table} AS free WHERE \`key\` = :key AND (claim = :claim AND expires > ${now} OR ${isFree}) FOR UPDATE SKIP LOCKED)
  OR @@transaction_isolation = 'READ-COMMITTED' AND NOT EXISTS (SELECT 1 FROM ${table} AS known WHERE \`key\` = :key)
) ${updateIfFree}`;
  // A batch follows the same rule. A scalar subquery looks up each key separately, whereas EXISTS might lock the
  // whole table. NOWAIT fails the batch at an uncommitted insert, for which all its keys would otherwise wait.
  const findRow = `SELECT 1 FROM ${table} AS known FORCE INDEX (PRIMARY) WHERE known.\`key\` = UNHEX(hex_key)`;
  const all = upsertAll(`CASE
  WHEN (${findRow} AND ${isFreeFor("precedence")} LIMIT 1 FOR UPDATE SKIP LOCKED) = 1 THEN TRUE
  WHEN @@transaction_isolation <> 'READ-COMMITTED' THEN FALSE
  WHEN (${findRow} LIMIT 1) = 1 THEN FALSE
  ELSE (${findRow} LIMIT 1 FOR UPDATE NOWAIT) IS NULL END`);
  return { one, all };
}
