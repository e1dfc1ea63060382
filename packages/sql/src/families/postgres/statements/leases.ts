import type { ServerLeaseStatements } from "../../contract/statements/leases.js";
import { corruptColumn, countable } from "../../tables/corrupt-row.js";
import { inSchema } from "../../tables/schema-prefix.js";
import { storedKey } from "../../tables/stored-key.js";
import { codeOf } from "../../transport/error-code.js";

const layout = 1;
const lockNotAvailable = "55P03";

/** The clock at the moment at which a row is looked at: `now()` is that of the transaction's start. Unix µs. */
export const now: string = "CAST(extract(epoch FROM pg_catalog.clock_timestamp()) * 1000000 AS bigint)";
/** The day, in days since 1970. */
export const today: string = "CAST(extract(epoch FROM pg_catalog.clock_timestamp()) AS bigint) / 86400";
// By the clock of the statement's start: an index cannot be used with a clock that goes on.
const yesterday = "CAST(extract(epoch FROM pg_catalog.statement_timestamp()) AS bigint) / 86400 - 1";
/** The time one day ago, in Unix µs. */
export const dayAgo: string =
  "CAST(extract(epoch FROM pg_catalog.statement_timestamp()) * 1000000 AS bigint) - 86400000000";
/** The binding `:ttl` (ms), in µs. */
export const ttl: string = "CAST(:ttl AS bigint) * 1000";
/** True as long as the statement may take effect. */
export const notLate: string = `${now} < CAST(:deadline AS bigint)`;
/**
 * Sets something for one statement only, so that it works behind a pooler too. Waits for locked rows no longer than statements of dlock
 * take.
 */
export const set = (name: string, value: string): string =>
  `setting AS (SELECT pg_catalog.set_config('${name}', '${value}', true))`;
/** Makes a statement notify those who wait, with its commit. Commits that notify wait for one another: hence the option `notify`. */
export const notifying = (channel: string, notify: boolean, statement: string): string =>
  notify
    ? `, ended AS (${statement} RETURNING key) SELECT pg_catalog.pg_notify('${channel}', key) FROM ended`
    : statement;

/** Returns SQL that is true for a lease that is free for a claim with this `Turn`. */
const isFree = (turn: string): string => `expires <= ${now} AND ${countable("version")} AND (day >= 0 OR ${turn} <> 0)`;
/** Returns the `day` of a lease that was taken with this `Turn`. */
const dayAfter = (turn: string): string => `${today} * CASE WHEN ${turn} < 0 THEN -1 ELSE 1 END`;

type Taking = Readonly<Record<"token" | "holder", string | null>> & {
  readonly clock: string;
  readonly odd: "version" | "expires" | null;
};

/**
 * Returns a statement that finds a row, with these columns, if the table is there. It asks the catalog by name: a function that takes a name would use the
 * search path, and needs rights to the table.
 */
export const tableExists = (name: string, columns = "1"): string => `SELECT ${columns} FROM pg_catalog.pg_class AS class
JOIN pg_catalog.pg_namespace AS space ON space.oid = class.relnamespace
WHERE space.nspname = :schema AND class.relname = '${name}'`;

/** Returns a statement that counts the next token of a key. `rows` is VALUES or a SELECT, of `counted`. */
export const countToken = (table: string, rows: string): string =>
  `INSERT INTO ${table} AS lease (key, claim, owner, version, expires, day)
${rows} ON CONFLICT (key) DO UPDATE SET claim = excluded.claim,
  owner = excluded.owner, version = greatest(lease.version + 1, excluded.version), day = excluded.day
WHERE ${countable("lease.version")} RETURNING claim, version AS token`;
/** The last columns of a row that counts a token and is no lease, behind its key, claim and owner. */
export const counted: string = `${now}, 0, ${today}`;

/**
 * The leases on PostgreSQL. Times are Unix µs, versions likewise or the version before plus one, whichever is larger.
 *
 * A free row is deleted a day after its last acquisition, and found by `day`, which an acquisition changes once a day: an index on anything
 * else would be written by every one of them.
 */
export function postgresLeases(
  name: string,
  { notify = false }: { readonly notify?: boolean } = {},
): ServerLeaseStatements {
  const table = `${inSchema}"${name}"`;
  // A row that a transaction has locked is not free, and nobody waits for it. What the claim takes after its lease ended
  // is another hold, with a larger version. The clock is for whoever was late. The row is looked for no oftener than necessary: beside a long
  // transaction of anybody, the server passes all its versions each time.
  const take = `WITH ${set("lock_timeout", "200ms")}, free AS (
  SELECT key, CASE WHEN claim = :claim AND expires > ${now} THEN version ELSE greatest(version + 1, ${now}) END AS next
  FROM ${table} WHERE key = :key AND (claim = :claim AND expires > ${now} OR ${isFree("CAST(:turn AS integer)")}) AND ${notLate}
  FOR UPDATE SKIP LOCKED
), updated AS (
  UPDATE ${table} AS lease
  SET claim = :claim, owner = :owner, version = free.next, expires = ${now} + ${ttl}, day = ${dayAfter("CAST(:turn AS integer)")}
  FROM free WHERE lease.key = free.key RETURNING lease.version
), inserted AS (
  INSERT INTO ${table} (key, claim, owner, version, expires, day)
  SELECT :key, :claim, :owner, ${now}, ${now} + ${ttl}, ${today} FROM setting
  WHERE NOT EXISTS (SELECT 1 FROM updated) AND NOT EXISTS (SELECT 1 FROM ${table} WHERE key = :key) AND ${notLate}
  ON CONFLICT DO NOTHING RETURNING version
), taken AS (SELECT version FROM updated UNION ALL SELECT version FROM inserted)
SELECT CAST(taken.version AS text) AS token, ${now} AS clock, seen.holder, seen.odd
FROM setting LEFT JOIN taken ON true LEFT JOIN LATERAL (
  SELECT CASE WHEN expires > ${now} THEN claim END AS holder, ${corruptColumn(now, 1_000)} AS odd
  FROM ${table} WHERE key = :key AND taken.version IS NULL
) AS seen ON true`;
  // A table of its own for each lease: joined, the whole table might be read. `deadline` is the same for all.
  const takeAll = `WITH free AS (
  SELECT wanted.*, lease.next FROM pg_catalog.json_to_recordset(CAST(:leases AS json))
    AS wanted (key text COLLATE "C", claim text, owner text, ttl bigint, turn integer), LATERAL (
    SELECT CASE WHEN claim = wanted.claim AND expires > ${now} THEN version ELSE greatest(version + 1, ${now}) END AS next
    FROM ${table} WHERE key = wanted.key AND ${notLate}
      AND (claim = wanted.claim AND expires > ${now} OR ${isFree("wanted.turn")})
    FOR UPDATE SKIP LOCKED
  ) AS lease
) UPDATE ${table} AS lease
SET claim = free.claim, owner = free.owner, version = free.next, expires = ${now} + free.ttl * 1000, day = ${dayAfter("free.turn")}
FROM free WHERE lease.key = free.key RETURNING lease.claim, lease.version AS token`;
  // Changes nothing, and is refused like any other write while somebody has locked the whole table.
  const touch = `UPDATE ${table} SET day = day WHERE false`;
  const bump = countToken(table, `VALUES (:key, :claim, :owner, ${counted})`);
  const withNotify = (update: string) => notifying(name, notify, update);
  const mark = `INSERT INTO ${table} (key, claim, owner, version, expires, day)
VALUES ('', '', 'layout of dlock', ${layout}, ${2n ** 63n - 1n}, 2147483647) ON CONFLICT DO NOTHING`;
  return {
    layout,
    stored: storedKey,
    schema: [
      `CREATE TABLE IF NOT EXISTS ${table} (
  key text COLLATE "C" PRIMARY KEY, -- the lock (the row without a key tells the layout)
  claim text NOT NULL,              -- who has the lease (empty once it was given up)
  owner text NOT NULL,              -- the label of that claim, for people
  version bigint NOT NULL,          -- the fencing token
  expires bigint NOT NULL,          -- when the lease ends, in microseconds since 1970
  day integer NOT NULL              -- of the last acquisition, in days since 1970
) WITH (fillfactor = 50)`,
      `CREATE INDEX IF NOT EXISTS "${name}_day" ON ${table} (day)`,
      mark,
    ],
    mark,
    exists: tableExists(name),
    look: `SELECT version AS layout, ${now} AS clock FROM ${table} WHERE key = ''`,
    async take(run, bindings) {
      try {
        const [row] = (await run(take, bindings)).rows;
        const { token, clock, holder, odd: column } = row as Taking;
        const given = token === null ? undefined : BigInt(token);
        return { token: given, clock: Number(clock), holder: holder ?? undefined, corrupt: column ?? undefined };
      } catch (error) {
        // Somebody else inserts the row, and has yet to commit.
        if (codeOf(error) !== lockNotAvailable) throw error;
        await run(touch, {});
        return {};
      }
    },
    async takeAll(run, leases) {
      const { rows } = await run(takeAll, { leases: JSON.stringify(leases), deadline: leases[0]?.deadline ?? 0 });
      return new Map(rows.map(({ claim, token }) => [String(claim), BigInt(String(token))]));
    },
    async nextToken(run, bindings) {
      const [row] = (await run(bump, bindings)).rows;
      return row && BigInt(String(row["token"]));
    },
    raiseAny: `UPDATE ${table} SET version = greatest(version, CAST(:floor AS bigint)), day = ${today} WHERE key = :key`,
    last: `SELECT claim, owner, version AS token FROM ${table} WHERE key = :key`,
    renew: `WITH ${set("lock_timeout", "1s")}
UPDATE ${table} AS lease SET expires = ${now} + ${ttl} FROM setting
WHERE key = :key AND claim = :claim AND expires > ${now}`,
    renewAll: `WITH ${set("lock_timeout", "1s")}, own AS (
  SELECT key FROM ${table} WHERE key IN (:keys) AND claim IN (:claims) AND expires > ${now} FOR UPDATE SKIP LOCKED
) UPDATE ${table} AS lease SET expires = ${now} + ${ttl} FROM setting, own WHERE lease.key = own.key`,
    raise: `UPDATE ${table} SET version = greatest(version, CAST(:floor AS bigint))
WHERE key = :key AND claim = :claim AND expires > ${now}`,
    transfer: `WITH ${set("lock_timeout", "1s")}
UPDATE ${table} SET
  version = CASE WHEN claim = :claim THEN version ELSE greatest(version + 1, ${now}) END,
  expires = greatest(CASE WHEN claim = :claim THEN expires ELSE 0 END, ${now} + ${ttl}),
  owner = CASE WHEN claim = :claim THEN owner ELSE :owner END,
  claim = :claim
FROM setting WHERE key = :key AND expires > ${now} AND ${notLate}
  AND (claim = :claim OR claim = :source AND ${countable("version")})`,
    // A crash of the server may undo it: the lease then ends by itself.
    giveUp: `WITH ${set("synchronous_commit", "off")}${withNotify(`
UPDATE ${table} AS lease SET claim = '', expires = 0 FROM setting WHERE key = :key AND claim = :claim`)}`,
    giveUpAll: `WITH ${set("synchronous_commit", "off")}, own AS (
  SELECT key AS ended FROM ${table} WHERE key IN (:keys) AND claim IN (:claims) FOR UPDATE SKIP LOCKED
)${withNotify(`
UPDATE ${table} AS lease SET claim = '', expires = 0 FROM setting, own WHERE key = own.ended`)}`,
    // `greatest`: with the smallest time the difference would overflow, and the answer about all other keys be lost.
    remaining: `SELECT key, (greatest(expires, ${now}) - ${now}) / 1000.0 AS remaining FROM ${table} WHERE key IN (:keys)`,
    holder: `SELECT claim, owner, version AS token, (expires - ${now}) / 1000.0 AS remaining FROM ${table}
WHERE key = :key AND claim <> '' AND expires > ${now}`,
    keys: `SELECT key FROM ${table} WHERE key > :after AND (CAST(:all AS integer) = 1 OR expires > ${now}) ORDER BY key LIMIT 1000`,
    evict: `WITH ${set("lock_timeout", "1s")}${withNotify(`
UPDATE ${table} AS lease SET claim = '', expires = 0 FROM setting
WHERE key = :key AND claim = :claim AND version = CAST(:version AS bigint) AND expires > ${now}`)}`,
    revoke: `WITH ${set("lock_timeout", "1s")}
UPDATE ${table} SET claim = :revoked FROM setting
WHERE key = :key AND claim = :claim AND version = CAST(:version AS bigint) AND expires > ${now}`,
    sweep: `DELETE FROM ${table} WHERE key IN (SELECT key FROM ${table}
WHERE day < ${yesterday} AND version >= 0 AND version < ${dayAgo} AND expires < ${dayAgo} LIMIT 128 FOR UPDATE SKIP LOCKED)`,
    sweepFor: 2_000,
  };
}
