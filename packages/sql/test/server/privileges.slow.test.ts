import { join } from "node:path";
import { createLocks, type LockConfigError, type Locks } from "@dlock/core";
import { lockInTransaction, type SqlOptions, sqlProvider, type Strategy } from "@dlock/sql";
import createKnex from "knex";
import { describe, expect, onTestFinished, test } from "vitest";
import { missingPermissionAdvice } from "../../src/client/server-failure.js";
import { as, freshDatabase, inside, locksOf, newName, newRole, openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers, type Server } from "../helpers/server.js";
import { claim, directory, foreign, open, tryAcquire } from "../helpers/store.js";

const strategies = ["version", "for-update", "advisory"] as const satisfies readonly Strategy[];

/** The provider's existing tables. */
async function tablesOf({ postgres, database }: Server, table: string): Promise<readonly string[]> {
  const home = postgres ? "current_schema()" : "DATABASE()";
  const found = await database.query(
    `SELECT table_name AS name FROM information_schema.tables WHERE table_schema = ${home} AND table_name LIKE '${table}%' ORDER BY 1`,
  );
  return found.map(({ name }) => String(name));
}

/** The URL of a role that has exactly these privileges on the tables. */
async function roleWith(server: Server, tables: readonly string[], permissions: string): Promise<string> {
  const { postgres, database } = server;
  const role = newName("r");
  const account = postgres ? role : `${role}@'%'`;
  await database.query(
    postgres ? `CREATE ROLE ${role} LOGIN PASSWORD 'x'` : `CREATE USER ${account} IDENTIFIED BY 'x'`,
  );
  onTestFinished(async () => {
    if (postgres) await database.query(`DROP OWNED BY ${role}`);
    await database.query(postgres ? `DROP ROLE ${role}` : `DROP USER ${account}`);
  });
  if (postgres) await database.query("REVOKE CREATE ON SCHEMA public FROM PUBLIC");
  if (permissions !== "") {
    for (const table of tables) await database.query(`GRANT ${permissions} ON ${table} TO ${account}`);
  }
  // MySQL has not cached the new account's password, so the first login without TLS needs the server's public key.
  return as(role, database.url) + (server.name === "mysql" ? "?allowPublicKeyRetrieval=true" : "");
}

const all = "SELECT, INSERT, UPDATE, DELETE";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", (server) => {
  const { database, postgres, name } = server;
  const create = async (options: SqlOptions) => {
    const provider = sqlProvider({ url: database.url }, options);
    await provider.createSchema();
    await provider.close();
    return tablesOf(server, options.table ?? "");
  };
  const locksOf = async (url: string, options: SqlOptions): Promise<Locks> => {
    const locks = await createLocks(sqlProvider({ url }, options), { ttl: 3_000, backendTimeout: 4_000 });
    onTestFinished(() => locks.close());
    return locks;
  };
  /** Uses every feature for which a strategy has a table. */
  const useAll = async (locks: Locks) => {
    for (const mode of ["exclusive", "shared"] as const) {
      if (locks.guarantees.modes.includes(mode)) {
        await locks.withLock(`key ${mode}`, { mode, waitTimeout: 3_000 }, () => {});
      }
    }
    if (locks.guarantees.modes.includes("semaphore")) {
      await locks.withLock("permits", { limit: 2, waitTimeout: 3_000 }, () => {});
    }
    await locks.inspect("key exclusive");
  };

  const emptied = {
    "whose rows were deleted": (table: string) => `DELETE FROM ${table}`,
    "that was truncated": (table: string) => `TRUNCATE TABLE ${table}`,
  };

  describe.each(strategies)("under %s", (strategy) => {
    test.each(Object.entries(emptied))(
      "tables %s keep working for a role that may not create tables",
      async (_, empty) => {
        const options = { table: newTable(), strategy };
        const tables = await create(options);
        const url = await roleWith(server, tables, all);
        const running = await locksOf(url, options);
        await useAll(running);
        for (const table of tables) await database.query(empty(table));
        // This applies to running providers, new providers, and providers that try to create the tables.
        await useAll(running);
        await Promise.all([1, 2, 3].map(async () => useAll(await locksOf(url, options))));
        for (const table of tables) await database.query(empty(table));
        const provider = sqlProvider({ url }, options);
        onTestFinished(() => provider.close());
        await Promise.all([provider.createSchema(), provider.connect(), provider.createSchema()]);
        await provider.createSchema();
        const key = postgres ? "key" : "`key`";
        const [row] = await database.query(`SELECT version FROM ${options.table} WHERE ${key} = ''`);
        expect(Number(row?.["version"])).toBe(1);
      },
    );

    test("a role that may not create a dropped table gets its name and advice; the other tables are left alone", async () => {
      const options = { table: newTable(), strategy };
      const tables = await create(options);
      for (const gone of tables) {
        const url = await roleWith(server, tables, all);
        await database.query(`DROP TABLE ${gone}`);
        const refused = sqlProvider({ url }, options).createSchema();
        await expect(refused).rejects.toMatchObject({ code: "LOCK_CONFIG" });
        await expect(refused).rejects.toThrow(/GRANT (USAGE, )?CREATE.*schema\("(postgres|mysql)", …\)/);
        expect(await tablesOf(server, options.table)).toEqual(tables.filter((table) => table !== gone));
        expect(await create(options)).toEqual(tables);
      }
    });

    test.each(["", "SELECT", "SELECT, INSERT"])(
      "a role with %o gets an error that names the GRANT it needs",
      async (permissions) => {
        const options = { table: newTable(), strategy };
        const tables = await create(options);
        const url = await roleWith(server, tables, permissions);
        const locks = await locksOf(url, options).catch((error: unknown) => error as LockConfigError);
        const error = await (locks instanceof Error
          ? Promise.resolve(locks)
          : useAll(locks).catch((failure: unknown) => failure));
        expect(error).toMatchObject({ code: "LOCK_CONFIG" });
        const message = (error as Error).message;
        expect(message).toMatch(/GRANT .*(SELECT, INSERT, UPDATE, DELETE|CREATE)/);
        if (permissions !== "" || postgres) expect(message).toContain(options.table);
      },
    );
  });

  test("the same applies to a lock in a transaction", async () => {
    const table = newTable();
    const tables = await create({ table });
    const url = await roleWith(server, tables, all);
    await database.query(`DELETE FROM ${table}`);
    const locks = openProvider(url, { table });
    await application(url).transaction((trx) => lockInTransaction(trx, "key", { locks, waitTimeout: 3_000 }));
  });

  test("a holder whose row is deleted learns of the loss, and later holders get larger tokens", async () => {
    const options = { table: newTable() };
    const tables = await create(options);
    const locks = await locksOf(await roleWith(server, tables, all), options);
    const lock = await locks.acquire("key");
    for (const table of tables) await database.query(`DELETE FROM ${table}`);
    await expect.poll(() => lock.signal.aborted, { timeout: 5_000 }).toBe(true);
    const next = await locks.acquire("key");
    expect(next.fencingToken).toBeGreaterThan(lock.fencingToken);
    expect(name).toBeTypeOf("string");
    await next.release();
  });
});

describe.each(await openServers("postgres"))("on $name", (server) => {
  const { database } = server;

  test("a login that switches roles on connect can still free a lock over a dead link", async () => {
    const fresh = await freshDatabase(server);
    const [login, owner] = [await newRole(server), await newRole(server)];
    await fresh.query(
      `GRANT ${owner} TO ${login}`,
      `ALTER ROLE ${login} SET role = '${owner}'`,
      `GRANT CREATE ON SCHEMA public TO ${owner}`,
    );
    const link = await database.link();
    onTestFinished(() => link.close());
    let way = link.url;
    const knex = createKnex({
      client: "pg",
      connection: () => ({ connectionString: as(login, inside(way, fresh.name)) }),
    });
    onTestFinished(() => knex.destroy());
    const [provider, other] = [
      openProvider(knex, { strategy: "advisory" }),
      openProvider(fresh.url, { strategy: "advisory" }),
    ];
    const holder = claim(provider, "key", 60_000);
    expect(await tryAcquire(holder)).toBeTypeOf("bigint");
    link.freeze();
    way = database.url;
    await holder.release();
    expect(await tryAcquire(claim(other, "key"))).toBeTypeOf("bigint");
  });

  test("a table whose policies hide its rows is named, with what to do", async () => {
    const table = newTable();
    const provider = openProvider(database.url, { table });
    await provider.createSchema();
    const url = await roleWith(server, await tablesOf(server, table), all);
    await database.query(`ALTER TABLE ${table} ENABLE ROW LEVEL SECURITY`);
    const locks = await locksOf(openProvider(url, { table }));
    const lockIt = () =>
      application(database.url).transaction(async (trx) => {
        await trx.raw(`SET LOCAL ROLE ${new URL(url).username}`);
        await lockInTransaction(trx, "key", { locks: provider });
      });
    for (const call of [() => locks.tryAcquire("key"), lockIt]) {
      await expect(call()).rejects.toMatchObject({
        code: "LOCK_CONFIG",
        accepted: expect.stringContaining("CREATE POLICY … ON") as string,
      });
    }
    // A policy for other roles does not help.
    await database.query(`CREATE POLICY others ON ${table} TO CURRENT_USER USING (true)`);
    await expect(lockIt()).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "trx" });
    await database.query(`CREATE POLICY dlock ON ${table} TO PUBLIC USING (true)`);
    await lockIt();
  });
});

test.each([
  ["permission denied for table dlock_leases", "GRANT SELECT, INSERT, UPDATE, DELETE ON dlock_leases TO …"],
  ['permission denied for table An "odd" name', 'GRANT SELECT, INSERT, UPDATE, DELETE ON "An ""odd"" name" TO …'],
  ["permission denied for table pg_leases", "GRANT SELECT, INSERT, UPDATE, DELETE ON pg_leases TO …"],
  ["keine Berechtigung für Tabelle pg_database", "GRANT SELECT ON pg_database TO …"],
  [
    "SELECT command denied to user 'app'@'%' for table 'processlist'",
    "GRANT SELECT ON performance_schema.processlist TO …",
  ],
  ["permission denied for schema Locks", 'GRANT USAGE ON SCHEMA "Locks" TO …'],
  [
    "keine Berechtigung für Tabelle dlock_leases",
    "GRANT SELECT, INSERT, UPDATE, DELETE ON each table of these locks TO …",
  ],
  [
    "UPDATE command denied to user 'app'@'localhost' for table `db`.`dlock_leases`",
    "GRANT SELECT, INSERT, UPDATE, DELETE ON `db`.`dlock_leases` TO …",
  ],
  [
    "SELECT, UPDATE command denied to user 'app'@'localhost' for table 'dlock_leases'",
    "GRANT SELECT, INSERT, UPDATE, DELETE ON `dlock_leases` TO …",
  ],
  [
    "SELECT command denied to user 'app'@'%' for column 'claim' in table 'dlock_leases'",
    "GRANT SELECT, INSERT, UPDATE, DELETE ON `dlock_leases` TO …",
  ],
  [
    "Access denied for user 'app'@'%' to database 'db'",
    "GRANT SELECT, INSERT, UPDATE, DELETE ON each table of these locks in `db` TO …",
  ],
])("%s: %s", (said, grant) => {
  expect(missingPermissionAdvice(said)).toBe(`a role that has the required permissions (${grant}): ${said}`);
});

test("on SQLite, locks keep working after each table is emptied or dropped", async () => {
  const file = join(directory(), "locks.db");
  const running = open(file);
  const use = async (provider = running) => {
    for (const request of [{}, { mode: "shared" }, { limit: 2 }] as const) {
      const one = claim(provider, JSON.stringify(request), 60_000, request);
      expect(await tryAcquire(one)).toBeTypeOf("bigint");
      await one.release();
    }
  };
  await use();
  const other = foreign(file);
  for (const sql of [
    "DELETE FROM dlock_leases",
    "DELETE FROM dlock_leases_holders",
    "DROP TABLE dlock_leases_holders",
    "DROP TABLE dlock_leases",
  ]) {
    other.exec(sql);
    await use();
    other.exec(sql);
    await use(open(file));
    expect(other.prepare("SELECT version FROM dlock_leases WHERE key = ''").all()).toEqual([{ version: 1 }]);
  }
});
