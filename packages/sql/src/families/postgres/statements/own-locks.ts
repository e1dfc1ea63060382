import type { OwnLock } from "../../contract/statements/own-lock.js";
import { corruptColumn, countable } from "../../tables/corrupt-row.js";
import { now, today } from "./leases.js";

/** ms by a setting of the server for times. */
const setting = (name: string) =>
  `CAST(extract(epoch FROM CAST(pg_catalog.current_setting('${name}') AS interval)) * 1000 AS bigint)`;

/**
 * Sets the lock and the time. The server looks for a deadlock only after a while, and an application may limit its statements to less than a
 * wait would take.
 */
const prepare = (seen: string, condition: string) =>
  `SELECT ${seen}, pg_catalog.set_config('dlock.wanted', wanted, true) AS wanted, pg_catalog.set_config('dlock.gate', gate, true) AS gate,
  pg_catalog.set_config('dlock.wait', CAST(greatest(1, least(rest, CASE WHEN enough < 1000 THEN enough ELSE 2 * ${setting("deadlock_timeout")} END,
    ${setting("statement_timeout")} / 2 + CASE ${setting("statement_timeout")} WHEN 0 THEN rest ELSE 0 END)) AS text), true) AS ms
FROM (SELECT CAST(? AS text) AS wanted, CAST(? AS text) AS gate, CAST(? AS bigint) AS rest, CAST(? AS bigint) AS enough) AS asked
WHERE EXISTS (SELECT 1 FROM pg_catalog.pg_language WHERE lanname = 'plpgsql' AND pg_catalog.has_language_privilege(oid, 'USAGE'))${condition}`;

/**
 * Returns a statement that waits, and does not fail when the time is over: that would end the transaction. Its text is the same for all keys, as
 * servers keep statistics of each.
 */
const wait = (work: string) =>
  `DO '${`DECLARE
  dlock_timeout text := pg_catalog.current_setting('lock_timeout');
  dlock_wanted text := pg_catalog.current_setting('dlock.wanted');
  dlock_end timestamptz := pg_catalog.clock_timestamp() + CAST(pg_catalog.current_setting('dlock.wait') || ' ms' AS interval);
  dlock_pause double precision := 0.005;
BEGIN
  PERFORM pg_catalog.set_config('lock_timeout', pg_catalog.current_setting('dlock.wait'), true);
  ${work}
  PERFORM pg_catalog.set_config('lock_timeout', dlock_timeout, true);
EXCEPTION WHEN lock_not_available THEN
END`.replaceAll("'", "''")}'`;

const nobody = "NULL AS holder, NULL AS odd";

/**
 * Takes a lock by number, which it needs twice. It also takes the shared mode, which tells `inspect` that the last token is not this holder's. The form
 * that could wait is granted at once; the other one is refused while a writer waits.
 */
const passes = `CASE WHEN pg_catalog.pg_try_advisory_xact_lock(CAST(? AS bigint))
  THEN CAST(pg_catalog.pg_advisory_xact_lock_shared(CAST(? AS bigint)) AS text) = '' ELSE false END`;

/** A lock by number, which is an advisory lock. */
export function postgresOwnNumber(number: string): OwnLock {
  return {
    take: `SELECT 1 AS taken WHERE ${passes}`,
    names: [number, number],
    prepare: prepare(nobody, ""),
    wait: wait("PERFORM pg_catalog.pg_advisory_xact_lock(CAST(dlock_wanted AS bigint));"),
  };
}

/**
 * A row that nobody writes, and its gate. Where there is no row yet, the gate alone will do: whoever inserts one has to pass it too, and would have to
 * wait for a row of this transaction. `table` is a name with its schema, quoted.
 */
export function postgresOwnRow(table: string, key: string, gate: string): OwnLock {
  return {
    take: `SELECT 1 AS taken FROM (SELECT key FROM ${table} WHERE key = ? AND ${passes} FOR UPDATE SKIP LOCKED) AS locked
UNION ALL SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM ${table} WHERE key = ?) AND ${passes}`,
    names: [key, gate, gate, key, gate, gate],
    prepare: prepare(nobody, ""),
    wait: wait(`PERFORM pg_catalog.pg_advisory_xact_lock(CAST(pg_catalog.current_setting('dlock.gate') AS bigint));
  PERFORM 1 FROM ${table} WHERE key = dlock_wanted FOR UPDATE;`),
  };
}

/**
 * The free lease of a key, as a locked row: everybody else leaves it alone, and finds it as it was when the transaction is over. A row that is not
 * free is not locked, and its holder can renew it. `table` is a name with its schema, quoted.
 */
export function postgresOwnLease(table: string, key: string): OwnLock {
  const free = (wanted: string) =>
    `FROM ${table} WHERE key = ${wanted} AND expires <= ${now} AND ${countable("version")} FOR UPDATE`;
  const named = `'${table.replaceAll("'", "''")}'`;
  return {
    take: `SELECT 1 AS taken ${free("?")} SKIP LOCKED`,
    names: [key],
    prepare: prepare(
      `(SELECT claim FROM ${table} WHERE key = wanted AND expires > ${now}) AS holder,
  (SELECT ${corruptColumn(now, 1_000)} FROM ${table} WHERE key = wanted) AS odd`,
      ` AND pg_catalog.has_table_privilege(${named}, 'INSERT') AND NOT pg_catalog.row_security_active(${named})`,
    ),
    // A row that somebody took a moment ago is locked before the server sees that it is not free any more. The inner block unlocks it.
    wait: wait(`LOOP
    BEGIN
      PERFORM 1 ${free("dlock_wanted")};
      EXIT WHEN FOUND;
      RAISE no_data_found;
    EXCEPTION WHEN no_data_found THEN
      NULL;
    END;
    INSERT INTO ${table} (key, claim, owner, version, expires, day)
    SELECT dlock_wanted, '', 'a transaction', ${now}, 0, ${today} WHERE NOT EXISTS (SELECT 1 FROM ${table} WHERE key = dlock_wanted)
    ON CONFLICT DO NOTHING;
    EXIT WHEN FOUND OR pg_catalog.clock_timestamp() >= dlock_end;
    PERFORM pg_catalog.pg_sleep(dlock_pause);
    dlock_pause := least(2 * dlock_pause, 0.05);
  END LOOP;`),
  };
}
