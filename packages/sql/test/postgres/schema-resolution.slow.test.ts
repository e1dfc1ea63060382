import { LockConfigError, type ProviderNotice } from "@dlock/core";
import { schema, type SqlOptions, type VersionProvider } from "@dlock/sql";
import { isSelected, startPgbouncer } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import type { Knex } from "knex";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import {
  as,
  expectNeverBoth,
  freshDatabase,
  type FreshDatabase,
  inside,
  locksOf,
  newName,
  newRole,
  openProvider,
} from "../helpers/fresh-database.js";
import { application, newKey, openServers, type Server } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");
const postgres = servers.find((server) => server.postgres);
const pgbouncer =
  postgres && isSelected("pgbouncer")
    ? await startPgbouncer(postgres.database, { default_pool_size: "1", max_db_connections: "1" })
    : undefined;
afterAll(() => pgbouncer?.stop());
const strategies = ["version", "for-update", "advisory"] as const;

/** Two ways to refer to the same locks in one database, each of which is plausible on its own. */
interface Pair {
  readonly title: string;
  open(
    database: FreshDatabase,
    server: Server,
  ): Promise<readonly [string | Knex, string | Knex, SqlOptions?, SqlOptions?]>;
}

const sets = (path: string): Partial<Knex.Config> => ({
  pool: {
    min: 0,
    max: 2,
    afterCreate: (
      raw: { query(sql: string, done: (error: Error | null) => void): void },
      done: (error: Error | null) => void,
    ) => raw.query(`SET search_path TO ${path}`, done),
  },
});

const pairs: readonly Pair[] = [
  {
    title: "a role with a schema of its own, and one without",
    open: async ({ url, query }, server) => {
      const [one, two] = [await newRole(server), await newRole(server)];
      await query(`CREATE SCHEMA ${one} AUTHORIZATION ${one}`, `GRANT ALL ON SCHEMA public TO ${one}, ${two}`);
      return [as(one, url), as(two, url)];
    },
  },
  {
    title: "two roles with a search path each, by ALTER ROLE",
    open: async ({ url, query, name }, server) => {
      const [one, two] = [await newRole(server), await newRole(server)];
      for (const [role, path] of [
        [one, "a"],
        [two, "b"],
      ]) {
        await query(
          `CREATE SCHEMA ${path}`,
          `GRANT ALL ON SCHEMA a TO PUBLIC`,
          `ALTER ROLE ${role} IN DATABASE ${name} SET search_path TO ${path}`,
          `GRANT ALL ON SCHEMA ${path} TO ${one}, ${two}`,
        );
      }
      return [as(one, url), as(two, url)];
    },
  },
  {
    title: "an external knex with a search path, and a URL",
    open: async ({ url, query }) => {
      await query("CREATE SCHEMA a");
      return [application(url, { searchPath: ["a"] }), url];
    },
  },
  {
    title: "an external knex with a longer search path, and one with another order",
    open: async ({ url, query }) => {
      await query("CREATE SCHEMA a", "CREATE SCHEMA b");
      return [application(url, { searchPath: ["a", "b"] }), application(url, { searchPath: ["b", "a"] })];
    },
  },
  {
    title: "an external knex whose pool sets a search path, and a URL",
    open: async ({ url, query }) => {
      await query("CREATE SCHEMA a");
      return [application(url, sets("a")), url];
    },
  },
  {
    title: "an external knex with options in its connection, and a URL",
    open: async ({ url, query }) => {
      await query("CREATE SCHEMA a");
      return [application(url, { connection: { connectionString: url, options: "-c search_path=a,public" } }), url];
    },
  },
  {
    title: "a search path that leads on to public, and its first schema by name",
    open: async ({ url, query }) => {
      await query("CREATE SCHEMA a");
      return [application(url, { searchPath: ["a", "public"] }), url, {}, { schema: "a" }];
    },
  },
  {
    title: "the schema by name, and nothing",
    open: async ({ url }) => [url, url, { schema: "public" }],
  },
];

describe.runIf(postgres)("on postgres", () => {
  const server = postgres as Server;

  describe.each(strategies)("strategy %s", (strategy) => {
    test.each(pairs)("$title: never both hold", async (pair) => {
      const database = await freshDatabase(server);
      const [one, two, of = {}, other = {}] = await pair.open(database, server);
      const [first, second] = [openProvider(one, { strategy, ...of }), openProvider(two, { strategy, ...other })];
      await expectNeverBoth(await locksOf(first), await locksOf(second), newKey());
      expect(await database.tables()).toHaveLength(1);
    });

    test("an existing table wins, wherever it is on the path", async () => {
      const database = await freshDatabase(server);
      await database.query("CREATE SCHEMA a", schema("postgres", undefined, strategy, "public"));
      const provider = openProvider(application(database.url, { searchPath: ["a", "nowhere", "public"] }), {
        strategy,
      });
      await (await (await locksOf(provider)).acquire(newKey())).release();
      expect(await database.tables()).toEqual(["public"]);
    });

    test("every statement names its schema, so the search path cannot substitute a table or function", async () => {
      const role = await newRole(server);
      const database = await freshDatabase(server);
      await database.query(
        "CREATE SCHEMA locks; CREATE SCHEMA evil",
        `GRANT ALL ON SCHEMA locks, evil TO ${role}`,
        `ALTER ROLE ${role} IN DATABASE ${database.name} SET search_path TO evil, pg_catalog`,
        "CREATE TABLE evil.dlock_leases (LIKE pg_class); CREATE TABLE evil.pg_locks (LIKE pg_class)",
        "CREATE FUNCTION evil.clock_timestamp() RETURNS timestamptz LANGUAGE sql AS $$SELECT '2001-01-01'::timestamptz$$",
        "CREATE FUNCTION evil.statement_timestamp() RETURNS timestamptz LANGUAGE sql AS $$SELECT '2001-01-01'::timestamptz$$",
        "CREATE FUNCTION evil.set_config(text, text, boolean) RETURNS text LANGUAGE sql AS $$SELECT 1/0::text$$".replace(
          "1/0::text",
          "'nothing'::text WHERE false",
        ),
        "CREATE FUNCTION evil.pg_notify(text, text) RETURNS void LANGUAGE sql AS $$SELECT$$",
        "CREATE FUNCTION evil.pg_try_advisory_lock(bigint) RETURNS boolean LANGUAGE sql AS $$SELECT true$$",
        "CREATE FUNCTION evil.pg_try_advisory_lock_shared(bigint) RETURNS boolean LANGUAGE sql AS $$SELECT true$$",
        "CREATE FUNCTION evil.pg_advisory_lock(bigint) RETURNS void LANGUAGE sql AS $$SELECT$$",
        "CREATE FUNCTION evil.pg_advisory_xact_lock(bigint) RETURNS void LANGUAGE sql AS $$SELECT$$",
        "CREATE FUNCTION evil.pg_try_advisory_xact_lock(bigint) RETURNS boolean LANGUAGE sql AS $$SELECT true$$",
        "CREATE FUNCTION evil.pg_backend_pid() RETURNS integer LANGUAGE sql AS $$SELECT 1$$",
        "CREATE FUNCTION evil.current_setting(text) RETURNS text LANGUAGE sql AS $$SELECT 'evil'$$",
        "CREATE FUNCTION evil.current_database() RETURNS name LANGUAGE sql AS $$SELECT 'evil'::name$$",
        "CREATE FUNCTION evil.to_regclass(text) RETURNS regclass LANGUAGE sql AS $$SELECT 'pg_class'::regclass$$",
      );
      const options: SqlOptions = { strategy, schema: "locks", notify: strategy === "version" };
      const [one, two] = [openProvider(as(role, database.url), options), openProvider(as(role, database.url), options)];
      const [a, b] = [await locksOf(one), await locksOf(two)];
      const key = newKey();
      const lock = await a.acquire(key);
      expect(Number(lock.fencingToken) / 1_000).toBeGreaterThan(Date.now() - 60_000);
      expect(await b.tryAcquire(key)).toBeUndefined();
      expect((await b.inspect(key))?.holders).toMatchObject([{ mode: "exclusive" }]);
      const next = b.acquire(key);
      await lock.extend();
      await lock.release();
      await (await next).release();
      const readers = [await a.acquire(key, { mode: "shared" }), await b.acquire(key, { mode: "shared" })];
      expect((await a.inspect(key))?.holders).toHaveLength(2);
      expect(await b.tryAcquire(key)).toBeUndefined();
      const writer = a.acquire(key);
      for (const reader of readers) await reader.release();
      const written = await writer;
      if (strategy !== "for-update") await written.downgrade();
      await written.release();
      if (strategy === "version") {
        const permit = await a.acquire(key, { limit: 2 });
        await (await b.acquire(key, { limit: 2 })).release();
        expect(await (two as VersionProvider).forceRelease(key)).toBe(true);
        await permit.release();
      }
      expect(await database.tables()).toEqual(["evil", "locks"]);
    });
  });

  const refusal = async (database: FreshDatabase, where: string | Knex, options: SqlOptions = {}) => {
    const error: unknown = await openProvider(where, options)
      .connect()
      .catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(LockConfigError);
    return (error as LockConfigError).message;
  };

  test("a role uses the table in its own schema, with a notice; other roles and a second table in public are rejected", async () => {
    const role = await newRole(server);
    const database = await freshDatabase(server);
    const url = as(role, database.url);
    await database.query(`CREATE SCHEMA ${role} AUTHORIZATION ${role}`, `GRANT ALL ON SCHEMA public TO ${role}`);
    const own = openProvider(url, { schema: role });
    await own.createSchema();
    const notices: ProviderNotice[] = [];
    await openProvider(url, { emit: (notice) => notices.push(notice) }).connect();
    expect(notices).toMatchObject([
      { code: "TABLE_OF_ROLE", message: expect.stringContaining(`?schema=${role}`) as string },
    ]);
    expect(await refusal(database, database.url)).toContain(role);
    expect(await database.tables()).toEqual([role]);
    await database.query(schema("postgres", undefined, "version", "public"));
    expect(await refusal(database, url)).toMatch(new RegExp(`one of (public, ${role}|${role}, public)`));
    // Either table works when its schema is named explicitly.
    await openProvider(url, { schema: role }).connect();
  });

  test("a table that is in two schemas of the path, or elsewhere, is refused, and both are named", async () => {
    const database = await freshDatabase(server);
    await database.query("CREATE SCHEMA a", "CREATE SCHEMA b", "CREATE SCHEMA c");
    await openProvider(database.url, { schema: "a" }).connect();
    expect(await refusal(database, database.url)).toMatch(/\?schema= to a to share .*to public for separate locks/);
    expect(await database.tables()).toEqual(["a"]);
    await openProvider(database.url, { schema: "b" }).connect();
    expect(await refusal(database, application(database.url, { searchPath: ["c", "b", "a"] }))).toMatch(/one of a, b/);
    expect(await database.tables()).toEqual(["a", "b"]);
  });

  test("concurrent first calls with two search paths create one table", async () => {
    const database = await freshDatabase(server);
    await database.query("CREATE SCHEMA a", "CREATE SCHEMA b");
    for (let round = 0; round < 5; round++) {
      const table = newName("t");
      const all = Array.from({ length: 10 }, (_, index) =>
        openProvider(application(database.url, { searchPath: [index % 2 ? "a" : "b"] }), { table, connections: 1 }),
      );
      await Promise.allSettled(all.map((provider) => provider.connect()));
      expect(await database.tables(table)).toHaveLength(1);
      for (const provider of all) await provider.close();
    }
  });

  test("a temporary table with the same name is ignored and not reported", async () => {
    const database = await freshDatabase(server);
    await database.query("CREATE TEMP TABLE dlock_leases (a integer)");
    const notices: ProviderNotice[] = [];
    await openProvider(database.url, { emit: (notice) => notices.push(notice) }).connect();
    expect(notices).toEqual([]);
    expect(await database.tables()).toContain("public");
  });

  test("a second table outside the search path is reported", async () => {
    const database = await freshDatabase(server);
    await database.query("CREATE SCHEMA a");
    await openProvider(database.url, {}).connect();
    await openProvider(database.url, { schema: "a" }).connect();
    const notices: ProviderNotice[] = [];
    await openProvider(database.url, { emit: (notice) => notices.push(notice) }).connect();
    expect(notices).toMatchObject([{ code: "TABLE_ELSEWHERE", message: expect.stringContaining("a too") as string }]);
  });

  test("a missing schema, or one without the CREATE privilege, causes an error with advice", async () => {
    const role = await newRole(server);
    const database = await freshDatabase(server);
    expect(await refusal(database, database.url, { schema: "nowhere" })).toMatch(/schema: "nowhere".*CREATE SCHEMA/);
    await database.query(`REVOKE CREATE ON SCHEMA public FROM PUBLIC`);
    expect(await refusal(database, as(role, database.url))).toMatch(/schema: "public".*GRANT USAGE, CREATE/);
    const nowhere = application(database.url, { searchPath: ["$user", "nowhere"] });
    expect(await refusal(database, nowhere)).toMatch(/No schema of the search_path \(\$user, nowhere\) exists/);
    expect(await database.tables()).toEqual([]);
  });

  test.each([`o"dd; name`, "A:key", "{schema}.", "select", "x".repeat(63)])(
    "a schema called %s works",
    async (name) => {
      const database = await freshDatabase(server);
      await database.query(`CREATE SCHEMA "${name.replaceAll('"', '""')}"`);
      const one = openProvider(`${database.url}`, { schema: name });
      await (await (await locksOf(one)).acquire(newKey())).release();
      expect(await database.tables()).toEqual([name]);
      await openProvider(application(database.url, { searchPath: name })).connect();
    },
  );

  test("the schema is resolved once, so later changes to the path have no effect", async () => {
    const database = await freshDatabase(server);
    const locks = await locksOf(openProvider(`${database.url}?application_name=resolved`, { connections: 1 }));
    const key = newKey();
    const lock = await locks.acquire(key);
    await database.query("CREATE SCHEMA a", `ALTER DATABASE ${database.name} SET search_path TO a, public`);
    await database.query("CREATE TABLE a.dlock_leases (LIKE public.dlock_leases INCLUDING ALL)");
    // Only a new session sees the changed path.
    const sessions = `FROM pg_stat_activity WHERE datname = '${database.name}' AND application_name = 'resolved'`;
    expect(await server.database.query(`SELECT pg_terminate_backend(pid) ${sessions}`)).not.toEqual([]);
    await until(async () => (await server.database.query(`SELECT pid ${sessions}`)).length === 0);
    expect((await locks.inspect(key)).holders).toHaveLength(1);
    expect(await locks.tryAcquire(key)).toBeUndefined();
    await lock.release();
    // A dropped table is recreated in its old schema, and never alongside another one.
    await database.query("DROP TABLE public.dlock_leases");
    await expect(locks.acquire(key)).rejects.toThrow(/\?schema= to a /);
    await database.query("DROP TABLE a.dlock_leases");
    await (await locks.acquire(key)).release();
    expect(await database.tables()).toEqual(["public"]);
  });

  describe.runIf(pgbouncer)("behind pgbouncer in transaction mode", () => {
    test("another client's session settings have no effect, and dlock sets none", async () => {
      const database = await freshDatabase(server, pgbouncer?.url);
      await database.query("CREATE SCHEMA strange", "CREATE SCHEMA a");
      const stranger = application(database.url, { pool: { min: 0, max: 1 } });
      await stranger.raw("SET search_path TO strange");
      const path = async () => ((await stranger.raw("SHOW search_path")) as { rows: unknown[] }).rows;
      const providers = [
        openProvider(application(database.url, { searchPath: ["a"] })),
        openProvider(application(database.url, { searchPath: ["a"] })),
        openProvider(application(database.url, sets("a")), { schema: "a" }),
        openProvider(database.url, { schema: "a" }),
      ];
      const locks = await Promise.all(providers.map(locksOf));
      const key = newKey();
      const all = await Promise.all(locks.map((each) => each.tryAcquire(key)));
      expect(all.filter((lock) => lock !== undefined)).toHaveLength(1);
      for (const lock of all) await lock?.release();
      expect(await path()).toEqual([{ search_path: "strange" }]);
      expect(await database.tables()).toEqual(["a"]);
      expect(await refusal(database, database.url)).toMatch(/\?schema= to a /);
    });

    test("a plain URL means what it means without the pooler", async () => {
      const database = await freshDatabase(server, pgbouncer?.url);
      await database.query("CREATE SCHEMA strange");
      await application(database.url, { pool: { min: 0, max: 1 } }).raw("SET search_path TO strange");
      const [behind, direct] = [openProvider(database.url), openProvider(inside(server.database.url, database.name))];
      await expectNeverBoth(await locksOf(behind), await locksOf(direct), newKey());
      expect(await database.tables()).toEqual(["public"]);
    });
  });
});

describe.each(servers.filter((server) => !server.postgres))("on $name", (server) => {
  describe.each(strategies)("strategy %s", (strategy) => {
    test("the database by name, and by default: never both hold", async () => {
      const [app, locks] = [await freshDatabase(server), await freshDatabase(server)];
      const [byDefault, byName] = [
        openProvider(locks.url, { strategy }),
        openProvider(app.url, { strategy, schema: locks.name }),
      ];
      await expectNeverBoth(await locksOf(byDefault), await locksOf(byName), newKey());
      const found = await app.tables();
      expect(found.filter((home) => home === app.name || home === locks.name)).toEqual([locks.name]);
    });

    test("a knex whose pool switches databases, a knex without a database, and an explicit database: never both hold", async () => {
      const [app, locks] = [await freshDatabase(server), await freshDatabase(server)];
      const afterCreate = (
        raw: { query(sql: string, done: (error: Error | null) => void): void },
        done: (error: Error | null) => void,
      ) => raw.query(`USE ${locks.name}`, done);
      const moved = openProvider(application(app.url, { pool: { min: 0, max: 2, afterCreate } }), { strategy });
      const { hostname, port, username, password } = new URL(server.database.url);
      const connection = { host: hostname, port: Number(port), user: username, password };
      const none = openProvider(application(app.url, { connection }), { strategy, schema: locks.name });
      await expectNeverBoth(await locksOf(moved), await locksOf(none), newKey());
      await expect(openProvider(application(app.url, { connection }), { strategy }).connect()).rejects.toThrow(
        /The connection has no default database\. Set the schema option/,
      );
    });

    test("sharing works in a database that is not the session's", async () => {
      if (strategy === "advisory") return;
      const [app, other] = [await freshDatabase(server), await freshDatabase(server)];
      const [a, b] = [app.url, other.url].map((url) => openProvider(url, { strategy, schema: other.name }));
      if (!a || !b) throw new Error();
      const [one, two] = [await locksOf(a), await locksOf(b)];
      const key = newKey();
      const readers = [await one.acquire(key, { mode: "shared" }), await two.acquire(key, { mode: "shared" })];
      expect((await one.inspect(key))?.holders).toHaveLength(2);
      expect(await two.tryAcquire(key)).toBeUndefined();
      const writer = one.acquire(key);
      for (const reader of readers) await reader.release();
      const lock = await writer;
      if (strategy === "version") await lock.downgrade();
      await lock.release();
      await until(async () => (await two.inspect(key))?.holders.length === 0);
    });
  });

  test("a missing database is rejected, and unusual names work", async () => {
    const app = await freshDatabase(server);
    await expect(openProvider(app.url, { schema: "nowhere" }).connect()).rejects.toThrow(
      /schema: "nowhere".*that exists/,
    );
    const odd = `${newName("D")}-o\`dd:key {schema}.`;
    const quoted = `\`${odd.replaceAll("`", "``")}\``;
    await server.database.query(`CREATE DATABASE ${quoted}`);
    onTestFinished(async () => void (await server.database.query(`DROP DATABASE ${quoted}`)));
    for (const strategy of strategies) {
      const locks = await locksOf(openProvider(app.url, { schema: odd, strategy }));
      await (await locks.acquire(newKey())).release();
    }
    expect(await app.tables()).toContain(odd);
  });
});
