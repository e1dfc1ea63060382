import { LockBackendError } from "@dlock/core";
import type { Bindings, Reply } from "../../contract/database.js";
import {
  readerPrefix,
  type RunStatement,
  type ServerLeaseStatements,
  precedences,
} from "../../contract/statements/leases.js";
import { corruptColumn, canIncrement, parseToken } from "../../tables/corrupt-row.js";
import { inSchema } from "../../tables/schema-prefix.js";
import { storedKey, storedKeyLength, textOf } from "../../tables/stored-key.js";
import { codeOf, hasCode, throwAsUnknown, wasCrowdedOut } from "../../transport/error-code.js";
import { mysqlCodes } from "../failure-codes.js";
import { assertWritable, ifWritable } from "../read-only.js";
import { utc } from "../session.js";
import { decideInInsertId, decideInRow, probeServer, type ServerBehavior } from "./grant-decision.js";

/** The upserts that acquire one lease and a batch of leases. */
interface Upserts {
  readonly one: string;
  readonly all: string;
}

const layout = 1;
const nodeNotReady = 1047;
const duplicateKey = 1062;
const lockWaitTimeout = 1205;
const lockNotAvailable = 3572;
/** The number of affected rows after an upsert has changed a row. A new row counts 1, and so may an unchanged one. */
const changedRow = 2;

/**
 * The current time in Unix µs. It must never be derived from local time, which goes back an hour when daylight saving
 * time ends. Only SYSDATE advances during a statement, but it uses the session's time zone. So this uses SYSDATE if the
 * session is in UTC, and the statement's start time otherwise.
 */
export const now: string = `TIMESTAMPDIFF(MICROSECOND, '1970-01-01', IF(@@time_zone = '${utc}', SYSDATE(6), UTC_TIMESTAMP(6)))`;
/** An SQL condition that is false if `now` is the statement's start time, as on a server with `sysdate-is-now`. */
export const isClockRunning: string = `${now} <> TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))`;
/** The current day, in days since 1970. */
export const today: string = `(${now} DIV 86400000000)`;
// This uses the statement's start time, because an index cannot be used with a clock that advances. `SET timestamp` can
// fake this time, which is harmless because the same condition also checks `now`.
const yesterday = "TIMESTAMPDIFF(DAY, '1970-01-01', UTC_TIMESTAMP()) - 1";
/** The time one day ago, in Unix µs. */
export const dayAgo: string = `${now} - 86400000000`;
/** An SQL condition that is true for a lease that the sweep deletes. */
const isOld = `day < ${yesterday} AND version >= 0 AND version < ${dayAgo} AND expires < ${dayAgo}`;
const precedenceBinding = "CAST(:precedence AS SIGNED)";
/** The `:ttl` binding, converted from ms to µs. */
export const ttl: string = "CAST(:ttl AS SIGNED) * 1000";
/** An SQL condition that is true until the statement's deadline. It includes `assertWritable`. */
export const beforeDeadline: string = `${assertWritable} AND ${now} < CAST(:deadline AS SIGNED)`;

/**
 * Returns an SQL condition that is true if the `RenewalBindings` allow a hold's expiry to become `ends`. Without a
 * running clock, a stalled statement cannot tell that its deadline has passed, so it shortens only the expiry it names.
 * `ends` may date from before a wait for the row, so only the current time tells whether the hold needs shortening.
 */
export const mayRenew = (expires = "expires", ends = `${now} + ${ttl}`): string =>
  `${beforeDeadline} AND ${expires} >= CAST(:held AS SIGNED) AND (${expires} <= ${ends}
  OR CAST(:shorten AS SIGNED) = 1 AND ${expires} > ${now} + ${ttl}
    AND (${isClockRunning} OR ${expires} = CAST(:until AS SIGNED)))`;

/** The values of a row that only issues tokens and is not a lease. */
export const tokenRow: string = `:key, :claim, :owner, LAST_INSERT_ID(${now}), ${ifWritable("0")}, ${today}`;

/**
 * Builds the part after INSERT of a statement that issues the next token as its insert ID. `source` is a VALUES list or
 * a SELECT that yields `tokenRow`. An insert ID of 0 signals that `condition` was false. Assignments are applied
 * from left to right, so `version` must come last.
 */
export const issueToken = (table: string, source: string, condition: string = canIncrement("version")): string =>
  `INTO ${table} (\`key\`, claim, owner, version, expires, day)
${source} ON DUPLICATE KEY UPDATE
  claim = IF(${condition}, :claim, claim), owner = IF(${condition}, :owner, owner),
  day = IF(${condition}, ${today}, day),
  version = IF(${condition}, LAST_INSERT_ID(GREATEST(version + 1, ${now})), IF(LAST_INSERT_ID(0) = 0, version, NULL))`;

/** Implements `TokenGuard`. It stays true after the assignment of `claim`, because a reader writes the same prefix. */
const passesGuard = `${canIncrement("version")} AND (version <= CAST(:ceiling AS SIGNED)
  OR CAST(:reader AS SIGNED) = 1 AND LEFT(claim, ${readerPrefix.length}) = '${readerPrefix}')`;

/**
 * The lease statements for MySQL and MariaDB. An UPDATE cannot use `RETURNING` there, so the token is returned through
 * LAST_INSERT_ID. A trigger on the table clears that ID in the reply, and the token is then read back. Times, versions
 * and days work as in `postgresLeases`.
 */
export function mysqlLeases(name: string): ServerLeaseStatements {
  const table = `${inSchema}\`${name}\``;
  // An UPDATE must not wait for a row that a transaction has locked, but it has no SKIP LOCKED, so it joins a SELECT
  // that does. The index is forced because the server would scan a small table, and wait for the rows of other keys.
  const joined = `STRAIGHT_JOIN ${table} AS lease FORCE INDEX (PRIMARY)`;
  const isFreeFor = (precedence: string): string =>
    `expires <= ${now} AND ${canIncrement("version")} AND (day >= 0 OR ${precedence} <> 0)`;
  const dayFor = (precedence: string): string => `${today} * IF(${precedence} < 0, -1, 1)`;
  const isFree = isFreeFor(precedenceBinding);
  let server: (ServerBehavior & Upserts) | undefined;
  let hasTrigger = false;
  const readLease = `SELECT ${now} AS clock, (SELECT IF(expires > ${now}, claim, X'') FROM ${table} WHERE \`key\` = :key) AS holder,
  (SELECT expires <= ${now} FROM ${table} WHERE \`key\` = :key) AS free,
  (SELECT ${isOld} AND ${isFree} FROM ${table} WHERE \`key\` = :key) AS is_old,
  (SELECT ${corruptColumn(now, 1_000)} FROM ${table} WHERE \`key\` = :key) AS odd`;
  const insert = `INSERT INTO ${table} (\`key\`, claim, owner, version, expires, day)
SELECT :key, :claim, :owner, LAST_INSERT_ID(${now}), ${now} + ${ttl}, ${today} FROM DUAL WHERE ${beforeDeadline}`;
  /** Builds the statements that acquire one lease and a batch. One upsert serves new and known keys. */
  const upsertsFor = ({ isMariadb, hasStaleInsertId }: ServerBehavior): Upserts => {
    const grantIfFree = (claim: string, owner: string, duration: string, precedence: string): string =>
      (hasStaleInsertId ? decideInRow : decideInInsertId)({
        isOwn: `claim = ${claim} AND expires > ${now}`,
        isFree: `${isFreeFor(precedence)} AND ${beforeDeadline}`,
        nextToken: `GREATEST(version + 1, ${now})`,
        columns: { claim, owner, expires: `GREATEST(expires, ${now} + ${duration})`, day: dayFor(precedence) },
      });
    const updateIfFree = grantIfFree(":claim", ":owner", ttl, precedenceBinding);
    // An insert ID is only one token, so a second statement of the same request reads the tokens of a batch.
    const upsertAll = (
      condition: string,
    ): string => `INSERT INTO ${table} (\`key\`, claim, owner, version, expires, day)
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
  };
  const examineServer = async (run: RunStatement): Promise<ServerBehavior & Upserts> => {
    const behavior = await probeServer(run);
    return { ...behavior, ...upsertsFor(behavior) };
  };
  // This no-op write fails if another session has locked the whole table, which distinguishes that case from a locked
  // row.
  const touch = `UPDATE ${table} SET day = day WHERE FALSE`;
  const incrementVersion = `INSERT ${issueToken(table, `VALUES (${tokenRow})`)}`;
  const guardedIncrement = `INSERT ${issueToken(table, `VALUES (${tokenRow})`, passesGuard)}`;
  const insertLayout = (version: string): string => `INSERT INTO ${table} (\`key\`, claim, owner, version, expires, day)
VALUES ('', '', 'layout of dlock', ${version}, ${2n ** 63n - 1n}, 2147483647) ON DUPLICATE KEY UPDATE day = 2147483647`;
  /** Resolves with `undefined` if the row is corrupt, or if another claim has written it since. */
  const readToken = async (run: RunStatement, bindings: Bindings, condition = "TRUE"): Promise<bigint | undefined> => {
    const sql = `SELECT version AS token FROM ${table}
WHERE \`key\` = :key AND claim = :claim AND version > 0 AND ${canIncrement("version")} AND ${condition}`;
    const [row] = (await run(sql, bindings).catch(throwAsUnknown)).rows;
    return row && BigInt(textOf(row["token"]));
  };
  const isLive = `expires > ${now}`;
  return {
    layout,
    stored: storedKey,
    schema: [
      `CREATE TABLE IF NOT EXISTS ${table} (
  \`key\` VARBINARY(${storedKeyLength}) NOT NULL PRIMARY KEY, -- lock name (the row with an empty key stores the schema version)
  claim VARBINARY(255) NOT NULL,             -- ID of the holder or holder group, empty after release
  owner TEXT CHARACTER SET utf8mb4 NOT NULL, -- client label for diagnostics, by default host and PID
  version BIGINT NOT NULL,                   -- fencing token, increases with each acquisition
  expires BIGINT NOT NULL,                   -- lease expiry, Unix time in microseconds
  day INT NOT NULL,                          -- day of last use since 1970, for purging (negative while clients wait)
  KEY (day)
) ENGINE=InnoDB`,
      insertLayout(String(layout)),
    ],
    insertLayout: insertLayout(ifWritable(String(layout))),
    exists: `SELECT 1 FROM information_schema.tables WHERE table_schema = :schema AND table_name = '${name}'`,
    readLayout: `SELECT version AS layout, ${now} AS clock, (SELECT MIN(day) FROM ${table}) < ${yesterday} AS has_old
FROM ${table} WHERE \`key\` = ''`,
    async take(run, bindings) {
      server ??= await examineServer(run);
      const updated = await run(server.one, bindings).catch(ignoreLockTimeout);
      if (updated === undefined && !server.isMariadb) {
        // MySQL has already waited, either for an uncommitted insert or for the whole table.
        await run(touch, {});
        return {};
      }
      const hasInsertId = updated !== undefined && updated.affected > 0 && updated.insertId !== 0n;
      // On a server that has its own rules for insert IDs, only the row proves a grant.
      const isKnownKey = updated?.affected === changedRow;
      if (hasInsertId && !server.hasStaleInsertId) return { token: updated.insertId, isKnownKey };
      const mayBeGranted = hasInsertId || isKnownKey;
      const token = mayBeGranted ? await readToken(run, bindings, isLive) : undefined;
      if (token !== undefined) return { token, isKnownKey };
      if (bindings.precedence === precedences.early) return {};
      // Without an insert ID, the reply for a new row looks like a refusal.
      const mayBeInserted = updated?.affected === 1;
      const reading = run(readLease, { key: bindings.key, precedence: bindings.precedence }).catch((error: unknown) => {
        // A waiter in a crowded pool tries again and then finds its row. An unknown outcome would count as an outage.
        if (mayBeInserted && !wasCrowdedOut(error)) throwAsUnknown(error);
        throw error;
      });
      const [found] = (await reading).rows;
      const clock = Number(found?.["clock"]);
      const holder = found?.["holder"] as Uint8Array | null | undefined;
      const column = found?.["odd"] as "version" | "expires" | null | undefined;
      const wasInserted = mayBeInserted && !column && textOf(holder) === bindings.claim;
      if (wasInserted) return { token: await readToken(run, bindings, isLive) };
      // The lease is free, but the update was blocked. Throw if that is because the whole table is locked.
      if (updated === undefined && Number(found?.["free"]) === 1) await run(touch, {});
      if (Number(found?.["is_old"]) === 1) return { clock, isOld: true };
      if (holder) return { clock, holder: Buffer.from(holder).toString(), corrupt: column ?? undefined };
      let inserted: Reply;
      try {
        inserted = await run(insert, bindings);
      } catch (error) {
        // Another claim inserted the row first, and may not have committed yet.
        const code = codeOf(error);
        if (code !== duplicateKey && code !== lockWaitTimeout) throw error;
        if (code === lockWaitTimeout) await run(touch, {});
        return { clock };
      }
      if (inserted.affected === 0) return { clock: Math.max(clock, Number(bindings.deadline)) };
      return { token: inserted.insertId || (await readToken(run, bindings, isLive)), isInsertedSeparately: true };
    },
    batchesOnlyFirstTries: true,
    async takeAll(run, leases) {
      server ??= await examineServer(run);
      // The key order keeps the inserts of two batches from deadlocking.
      const wanted = leases
        .toSorted((a, b) => Number(a.key > b.key) - Number(a.key < b.key))
        .map(({ key, claim, owner, ttl, precedence }) => {
          return { key: encodeForJson(key), claim: encodeForJson(claim), owner: encodeForJson(owner), ttl, precedence };
        });
      const [keys, claims] = [leases.map(({ key }) => key), leases.map(({ claim }) => claim)];
      const bindings = { leases: JSON.stringify(wanted), keys, claims, deadline: leases[0]?.deadline ?? 0 };
      try {
        const { rows } = await run(server.all, bindings);
        return new Map(
          rows.map(({ key, claim, token }) => [textOf(claim), { token: parseToken(textOf(token), name, textOf(key)) }]),
        );
      } catch (error) {
        // The caller now tries each lease alone, so that a locked row does not affect the others.
        if (hasCode(error, [lockWaitTimeout, lockNotAvailable])) return new Map();
        throw asBatchError(error);
      }
    },
    async nextToken(run, bindings, guard) {
      if (guard && hasTrigger) {
        // A later request could not read the token back, because concurrent readers replace each other's.
        const sql = `${guardedIncrement};\nSELECT CAST(LAST_INSERT_ID() AS CHAR) AS token`;
        const [row] = (await run(sql, { ...bindings, ...guard })).rows;
        return BigInt(textOf(row?.["token"])) || undefined;
      }
      const { affected, insertId } = await run(guard ? guardedIncrement : incrementVersion, { ...bindings, ...guard });
      if (insertId !== 0n) return insertId;
      if (guard === undefined) return readToken(run, bindings);
      // A hidden token counts as a refusal, after which the caller asks for another one.
      hasTrigger ||= affected === changedRow;
      return undefined;
    },
    raiseAny: `UPDATE ${table} SET version = greatest(version, CAST(:floor AS SIGNED)), day = ${today}
WHERE \`key\` = :key AND ${assertWritable}`,
    last: `SELECT claim, owner, version AS token FROM ${table} WHERE \`key\` = :key`,
    renew: `UPDATE ${table} SET expires = ${now} + ${ttl} WHERE \`key\` = :key AND claim = :claim AND expires > ${now}
  AND ${mayRenew()}`,
    renewAll: `UPDATE (
  SELECT \`key\` FROM ${table} FORCE INDEX (PRIMARY) WHERE \`key\` IN (:keys) AND claim IN (:claims) AND expires > ${now}
    AND ${mayRenew()} LIMIT 1000 FOR UPDATE SKIP LOCKED
) AS own ${joined} ON lease.\`key\` = own.\`key\` SET lease.expires = ${now} + ${ttl}`,
    readHold: `SELECT claim, expires, ${now} AS clock FROM ${table}
WHERE \`key\` = :key AND claim IN (:claim, :revoked) AND expires > ${now}`,
    raise: `UPDATE ${table} SET version = GREATEST(version, CAST(:floor AS SIGNED))
WHERE \`key\` = :key AND claim = :claim AND expires > ${now} AND ${assertWritable}`,
    // MySQL assigns columns from left to right, so `claim` has to come last. The `+ 1` makes every matched row count as
    // affected, also on a connection without the flag FOUND_ROWS.
    //
    // Without a running clock, a stalled statement cannot tell that its deadline has passed, and the source may have
    // acquired or extended the lease since. It then moves only a lease that is unchanged since the caller read it.
    transfer: `UPDATE ${table} SET
  version = IF(claim = :claim, version, GREATEST(version + 1, ${now})),
  expires = GREATEST(IF(claim = :claim, expires + 1, 0), ${now} + ${ttl}),
  owner = IF(claim = :claim, owner, :owner),
  claim = :claim
WHERE \`key\` = :key AND expires > ${now} AND ${beforeDeadline}
  AND (claim = :claim OR claim = :source AND ${canIncrement("version")}
    AND (${isClockRunning} OR version = CAST(:version AS SIGNED) AND expires = CAST(:until AS SIGNED)))`,
    release: `UPDATE ${table} SET claim = '', expires = 0 WHERE \`key\` = :key AND claim IN (:claim, :revoked) AND ${assertWritable}`,
    releaseAll: `UPDATE (
  SELECT \`key\` FROM ${table} FORCE INDEX (PRIMARY) WHERE \`key\` IN (:keys) AND claim IN (:claims) LIMIT 1000 FOR UPDATE SKIP LOCKED
) AS own ${joined} ON lease.\`key\` = own.\`key\` SET lease.claim = '', lease.expires = 0 WHERE ${assertWritable}`,
    // Without GREATEST, a corrupt minimum `expires` would overflow the subtraction and fail the query for all keys.
    remaining: `SELECT \`key\`, (GREATEST(expires, ${now}) - ${now}) / 1000 AS remaining FROM ${table} WHERE \`key\` IN (:keys)`,
    holder: `SELECT claim, owner, version AS token, expires, (expires - ${now}) / 1000 AS remaining FROM ${table}
WHERE \`key\` = :key AND claim <> '' AND expires > ${now}`,
    keys: `SELECT \`key\`, HEX(\`key\`) AS position FROM ${table} WHERE \`key\` > UNHEX(:after) AND (:all = 1 OR expires > ${now}) ORDER BY \`key\` LIMIT 1000`,
    evict: `UPDATE ${table} SET claim = '', expires = 0 WHERE \`key\` = :key AND claim = :claim
  AND version = CAST(:version AS SIGNED) AND expires > ${now} AND ${assertWritable}`,
    revoke: `UPDATE ${table} SET claim = :revoked
WHERE \`key\` = :key AND claim = :claim AND version = CAST(:version AS SIGNED) AND expires > ${now} AND ${assertWritable}`,
    // A locking scan would also lock rows that are not old, so the keys are selected first.
    sweep: `SELECT \`key\` FROM ${table} WHERE ${isOld} LIMIT 128`,
    sweepOnlySelects: true,
    findOld: `SELECT \`key\` FROM ${table} WHERE ${isOld}`,
    mayBeSwept: `SELECT 1 FROM ${table} WHERE \`key\` = :key AND ${isOld}`,
    deleteOld: `DELETE lease FROM (
  SELECT \`key\` FROM ${table} FORCE INDEX (PRIMARY) WHERE \`key\` IN (:keys) AND ${isOld}
  LIMIT 128 FOR UPDATE SKIP LOCKED
) AS old ${joined} ON lease.\`key\` = old.\`key\` WHERE ${assertWritable}`,
    async isRowLocked(run, error) {
      if (codeOf(error) !== lockWaitTimeout) return false;
      await run(touch, {});
      return true;
    },
    sweepTimeoutMs: 2_000,
  };
}

/** A server's error normally proves that nothing took effect. In a batch, it may come from the read after the write. */
function asBatchError(error: unknown): unknown {
  const concernsOnlyWrites = hasCode(error, mysqlCodes.readOnly) && !hasCode(error, [nodeNotReady]);
  const mayFollowWrite = hasCode(error, mysqlCodes.transient) && !concernsOnlyWrites;
  if (!mayFollowWrite || !(error instanceof LockBackendError)) return error;
  return new LockBackendError(error.message, { cause: error.cause, retryable: true });
}

/** Swallows the error for a row that another session has locked, and rethrows any other error. */
function ignoreLockTimeout(error: unknown): undefined {
  if (codeOf(error) !== lockWaitTimeout) throw error;
}

/**
 * Hex-encodes a string for use in a JSON binding. In older MariaDB versions, such as 10.11.5, `JSON_TABLE` does not
 * unescape strings, which would alter keys and labels.
 */
export function encodeForJson(text: string): string {
  return Buffer.from(text).toString("hex");
}

/** Returns the `JSON_TABLE` column definition for a hex-encoded property. Use `UNHEX` to decode its value. */
export function hexColumn(name: string, member: string): string {
  return `${name} TEXT CHARACTER SET ascii PATH '$.${member}'`;
}
