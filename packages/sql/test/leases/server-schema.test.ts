import { schema } from "@dlock/sql";
import { isSelected, startMariadb } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, keyColumn, micros, newKey, newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

// Releases share this layout. Changing it makes a new layout, which old releases must reject, as new ones must reject
// the old.
const postgresLayout1 = `CREATE TABLE IF NOT EXISTS "dlock_leases" (
  key text COLLATE "C" PRIMARY KEY, -- lock name (the row with an empty key stores the schema version)
  claim text NOT NULL,              -- ID of the holder or holder group, empty after release
  owner text NOT NULL,              -- client label for diagnostics, by default host and PID
  version bigint NOT NULL,          -- fencing token, increases with each acquisition
  expires bigint NOT NULL,          -- lease expiry, Unix time in microseconds
  day integer NOT NULL              -- day of last use since 1970, for purging (negative while clients wait)
) WITH (fillfactor = 50);

CREATE INDEX IF NOT EXISTS "dlock_leases_day" ON "dlock_leases" (day);

INSERT INTO "dlock_leases" (key, claim, owner, version, expires, day)
VALUES ('', '', 'layout of dlock', 1, 9223372036854775807, 2147483647) ON CONFLICT DO NOTHING;

CREATE TABLE IF NOT EXISTS "dlock_leases_holders" (
  key text COLLATE "C",       -- lock name, as in the lease table
  claim text COLLATE "C",     -- unique ID of the holder or waiter
  holder_group text NOT NULL, -- equals claim in the lease table for a holder, other values mark waiters
  owner text NOT NULL,        -- client label for diagnostics, by default host and PID
  token bigint NOT NULL,      -- fencing token, or arrival time of a queued waiter
  expires bigint NOT NULL,    -- row expiry, Unix time in microseconds
  PRIMARY KEY (key, claim)
) WITH (fillfactor = 50);
`;
const mysqlLayout1 = `CREATE TABLE IF NOT EXISTS \`dlock_leases\` (
  \`key\` VARBINARY(515) NOT NULL PRIMARY KEY, -- lock name (the row with an empty key stores the schema version)
  claim VARBINARY(255) NOT NULL,             -- ID of the holder or holder group, empty after release
  owner TEXT CHARACTER SET utf8mb4 NOT NULL, -- client label for diagnostics, by default host and PID
  version BIGINT NOT NULL,                   -- fencing token, increases with each acquisition
  expires BIGINT NOT NULL,                   -- lease expiry, Unix time in microseconds
  day INT NOT NULL,                          -- day of last use since 1970, for purging (negative while clients wait)
  KEY (day)
) ENGINE=InnoDB;

INSERT INTO \`dlock_leases\` (\`key\`, claim, owner, version, expires, day)
VALUES ('', '', 'layout of dlock', 1, 9223372036854775807, 2147483647) ON DUPLICATE KEY UPDATE day = 2147483647;

CREATE TABLE IF NOT EXISTS \`dlock_leases_holders\` (
  \`key\` VARBINARY(515) NOT NULL,             -- lock name, as in the lease table
  claim VARBINARY(100) NOT NULL,             -- unique ID of the holder or waiter
  holder_group VARBINARY(255) NOT NULL,      -- equals claim in the lease table for a holder, other values mark waiters
  owner TEXT CHARACTER SET utf8mb4 NOT NULL, -- client label for diagnostics, by default host and PID
  token BIGINT NOT NULL,                     -- fencing token, or arrival time of a queued waiter
  expires BIGINT NOT NULL,                   -- row expiry, Unix time in microseconds
  PRIMARY KEY (\`key\`, claim)
) ENGINE=InnoDB;
`;

test("the table layout matches that of other releases", () => {
  expect(schema("postgres").split("\nDO E")[0]).toBe(postgresLayout1);
  for (const dialect of ["mysql", "mariadb"] as const) expect(schema(dialect)).toBe(mysqlLayout1);
});

// Only this server counts the statements.
test.runIf(isSelected("mariadb"))("concurrent calls that find the tables missing create them only once", async () => {
  const database = await startMariadb();
  onTestFinished(() => database.stop());
  const created = async () =>
    Number((await database.query("SHOW GLOBAL STATUS LIKE 'Com_create_table'"))[0]?.["Value"]);
  const before = await created();
  const provider = provide(database.url, { strategy: "version", connections: 10 });
  const readers = Array.from({ length: 30 }, () => claim(provider, "key", 60_000, { mode: "shared" }));
  const tokens = await Promise.all(readers.map((reader) => tryAcquire(reader, 20_000)));
  expect(tokens.filter((token) => token === undefined)).toEqual([]);
  expect(await created()).toBe(before + 2);
});

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", (server) => {
  const { name, database } = server;
  const columns = `${keyColumn(server)}, claim, owner, version, expires, day`;

  test("the printed schema is idempotent, can be run manually, and matches what the provider creates", async () => {
    const table = newTable();
    // Drivers take one statement at a time, and no comment has a semicolon.
    const printed = schema(name, table)
      .split(";")
      .filter((statement) => statement.trim() !== "");
    for (const statement of [...printed, ...printed]) await database.query(statement);
    const provider = provide(database.url, { table });
    await Promise.all([provider.createSchema(), provider.createSchema(), tryAcquire(claim(provider, "key"))]);
    expect((await provider.inspect("key")).holders).toHaveLength(1);
    expect(await database.query(`SELECT version FROM ${table} WHERE ${keyColumn(server)} = ''`)).toHaveLength(1);
  });

  test("the first lock creates all tables, so permissions can be granted before any shared lock is used", async () => {
    const table = newTable();
    await tryAcquire(claim(provide(database.url, { table }), "key"));
    expect(await database.query(`SELECT * FROM ${table}_holders`)).toEqual([]);
  });

  test("the lease of a release that knows the same layout is honoured, and its token exceeded", async () => {
    const provider = provide(database.url);
    await provider.createSchema();
    const [held, ended] = [newKey(), newKey()];
    const now = micros(server);
    for (const [key, expires] of [
      [held, `${now} + 60000000`],
      [ended, `${now} - 1`],
    ]) {
      await database.query(
        `INSERT INTO dlock_leases (${columns}) VALUES ('${key}', 'c1', 'host:1', ${2n ** 60n}, ${expires}, 0)`,
      );
    }
    expect(await tryAcquire(claim(provider, held))).toBeUndefined();
    expect((await provider.inspect(held)).holders).toMatchObject([{ owner: "host:1", fencingToken: 2n ** 60n }]);
    expect(await tryAcquire(claim(provider, ended))).toBe(2n ** 60n + 1n);
  });

  test("what a claim writes is what other releases read", async () => {
    const provider = provide(database.url);
    const key = newKey();
    const holder = claim(provider, key, 60_000, { id: "an id", owner: "host:2" });
    const before = Date.now() * 1_000;
    const token = await tryAcquire(holder);
    const after = (Date.now() + 1) * 1_000;
    const knex = application(database.url);
    const read = async () => {
      const [row] = (await knex("dlock_leases").where({ key: Buffer.from(key).toString() })) as Record<
        string,
        unknown
      >[];
      return Object.fromEntries(Object.entries(row ?? {}).map(([column, value]) => [column, String(value as string)]));
    };
    const row = await read();
    const day = String(Math.floor(Date.now() / 86_400_000));
    expect(row).toEqual({ key, claim: "an id", owner: "host:2", version: String(token), expires: row["expires"], day });
    expect(Number(row["expires"])).toBeGreaterThanOrEqual(before + 60_000_000);
    expect(Number(row["expires"])).toBeLessThanOrEqual(after + 60_000_000);
    expect(Number(token)).toBeLessThanOrEqual(after);
    await holder.release();
    expect(await read()).toEqual({ ...row, claim: "", expires: "0" });
    onTestFinished(() => knex.destroy());
  });

  test("lock operations never change the layout row", async () => {
    const table = newTable();
    const provider = provide(database.url, { table });
    const read = () =>
      database.query(
        `SELECT claim, owner, CAST(version AS CHAR(20)) AS version, CAST(expires AS CHAR(20)) AS expires FROM ${table} WHERE ${keyColumn(server)} = ''`,
      );
    await provider.createSchema();
    const made = await read();
    expect(String(made[0]?.["expires"]).trim()).toBe(String(2n ** 63n - 1n));
    for (const mode of ["exclusive", "shared"] as const) {
      const holder = claim(provider, newKey(), 60_000, { mode });
      await tryAcquire(holder);
      expect(await holder.renew(60_000)).toBe(true);
      await holder.release();
    }
    await provider.close();
    expect(await read()).toEqual(made);
  });
});
