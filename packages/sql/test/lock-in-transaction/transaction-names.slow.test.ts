import { LockConfigError, LockTimeoutError } from "@dlock/core";
import {
  conditionalUpdate,
  fencedUpdate,
  lockInTransaction,
  optimisticUpdate,
  schema,
  type SqlOptions,
  sqlProvider,
} from "@dlock/sql";
import { isSelected, startPgbouncer } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import type { Knex } from "knex";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { knexOnFile } from "../helpers/application.js";
import { as, freshDatabase, inside, locksOf, newRole, openProvider } from "../helpers/fresh-database.js";
import { application, newKey, openServers, type Server } from "../helpers/server.js";
import { connect, directory } from "../helpers/store.js";

const servers = await openServers("postgres", "mariadb", "mysql");
const postgres = servers.find((server) => server.postgres);
const pgbouncer = postgres && isSelected("pgbouncer") ? await startPgbouncer(postgres.database) : undefined;
afterAll(() => pgbouncer?.stop());
const strategies = ["version", "for-update", "advisory"] as const;

describe.runIf(postgres)("in a transaction on postgres", () => {
  const server = postgres as Server;
  const ways = [
    { way: "directly", url: () => server.database.url },
    ...(pgbouncer === undefined ? [] : [{ way: "behind pgbouncer", url: () => pgbouncer.url }]),
  ];
  const variants = ways.flatMap((way) => strategies.map((strategy) => ({ ...way, strategy })));

  describe.each(variants)("$way, strategy $strategy", ({ strategy, url }) => {
    /** Sets up holders on other connections, the application, and a schema that contains a table with the same name. */
    const setUp = async () => {
      const role = await newRole(server);
      const database = await freshDatabase(server, url());
      await database.query(
        "CREATE SCHEMA tenant",
        "CREATE TABLE public.work (at integer)",
        `GRANT ALL ON public.work TO ${role}`,
        `GRANT ${role} TO CURRENT_USER`,
      );
      const provider = openProvider(inside(server.database.url, database.name), { strategy });
      await provider.createSchema();
      await database.query(
        schema("postgres", undefined, strategy, "tenant"),
        `GRANT USAGE ON SCHEMA tenant TO ${role}`,
      );
      const knex = application(database.url);
      const own = (settings: SqlOptions = {}) => openProvider(knex, { strategy, ...settings });
      return { role, database, locks: await locksOf(provider), own, knex, key: newKey() };
    };

    test.each([
      ["another search path", () => ["SET LOCAL search_path TO tenant"]],
      ["another path that leads on", () => ["SET LOCAL search_path TO tenant, public"]],
      ["no search path", () => ["SET LOCAL search_path TO ''"]],
      [
        "a temporary table of the same name",
        () => ["CREATE TEMP TABLE dlock_leases (LIKE public.dlock_leases) ON COMMIT DROP"],
      ],
      [
        "a role that may use the tables",
        (role: string) => [
          `GRANT USAGE ON SCHEMA public TO ${role}`,
          `GRANT SELECT, UPDATE ON ALL TABLES IN SCHEMA public TO ${role}`,
          `SET LOCAL ROLE ${role}`,
        ],
      ],
    ])("with %s, it takes the provider's lock", async (_, before) => {
      const { role, locks, own, knex, key } = await setUp();
      await knex.transaction(async (trx) => {
        for (const sql of before(role)) await trx.raw(sql);
        await lockInTransaction(trx, key, { locks: own(), waitTimeout: 20_000 });
        await lockInTransaction(trx, key, { locks: own({ schema: "public" }), waitTimeout: 20_000 });
        expect(await locks.tryAcquire(key)).toBeUndefined();
        await trx("public.work").insert({ at: 1 });
      });
      const lock = await locks.acquire(key, { waitTimeout: 20_000 });
      await expect(
        knex.transaction(async (trx) => {
          for (const sql of before(role)) await trx.raw(sql);
          await lockInTransaction(trx, key, { locks: own(), waitTimeout: 0 });
        }),
      ).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
      await lock.release();
      expect(await knex("public.work").select()).toHaveLength(1);
    });

    test("with the searchPath of knex, it excludes the holders in that schema", async () => {
      const { database, key } = await setUp();
      const knex = application(database.url, { searchPath: "tenant" });
      const tenant = await locksOf(
        openProvider(inside(server.database.url, database.name), { strategy, schema: "tenant" }),
      );
      const locks = openProvider(knex, { strategy });
      await knex.transaction(async (trx) => {
        await lockInTransaction(trx, key, { locks, waitTimeout: 20_000 });
        expect(await tenant.tryAcquire(key)).toBeUndefined();
      });
      await using _holder = await tenant.acquire(key, { waitTimeout: 20_000 });
      const refused = knex.transaction((trx) => lockInTransaction(trx, key, { locks, waitTimeout: 0 }));
      await expect(refused).rejects.toThrow(LockTimeoutError);
    });

    // An advisory lock writes nothing.
    test.runIf(strategy !== "advisory")(
      "that is read-only, the lock is rejected and the transaction stays usable",
      async () => {
        const { locks, own, knex, key } = await setUp();
        await knex.transaction(async (trx) => {
          await trx.raw("SET TRANSACTION READ ONLY");
          const refused = lockInTransaction(trx, key, { locks: own(), waitTimeout: 2_000 });
          await expect(refused).rejects.toThrow(LockConfigError);
          await expect(refused).rejects.toThrow(/is read-only/);
          expect(await trx("public.work").select()).toEqual([]);
        });
        await (await locks.acquire(key, { waitTimeout: 5_000 })).release();
      },
    );

    // An advisory lock needs no table and no permissions.
    test.runIf(strategy !== "advisory")(
      "with a role that lacks permissions, the lock is rejected and the transaction stays usable",
      async () => {
        const { role, locks, own, knex, key } = await setUp();
        const attempts: readonly string[] = ["", `GRANT SELECT ON ALL TABLES IN SCHEMA public TO ${role}`];
        for (const grant of attempts) {
          if (grant !== "") await knex.raw(grant);
          await knex.transaction(async (trx) => {
            await trx.raw(`SET LOCAL ROLE ${role}`);
            const refused = lockInTransaction(trx, key, { locks: own(), waitTimeout: 2_000 });
            await expect(refused).rejects.toThrow(LockConfigError);
            await expect(refused).rejects.toThrow(new RegExp(`role ${role}.*GRANT .*public\\.dlock_leases`));
            await trx("public.work").insert({ at: 1 });
          });
          await (await locks.acquire(key, { waitTimeout: 5_000 })).release();
        }
        expect(await knex("public.work").select()).toHaveLength(2);
        // A lock that the transaction already holds needs no further permissions.
        await knex.transaction(async (trx) => {
          await lockInTransaction(trx, key, { locks: own() });
          await trx.raw(`SET LOCAL ROLE ${role}`);
          await lockInTransaction(trx, key, { locks: own() }).catch((error: unknown) =>
            expect(error).toBeInstanceOf(LockConfigError),
          );
          await trx("public.work").insert({ at: 1 });
          expect(await locks.tryAcquire(key)).toBeUndefined();
        });
      },
    );
  });

  test("a knex whose search path leads elsewhere is rejected before any work in the transaction", async () => {
    const database = await freshDatabase(server);
    await database.query("CREATE SCHEMA tenant");
    const locks = await locksOf(openProvider(database.url));
    const key = newKey();
    const lock = await locks.acquire(key);
    const knex = application(database.url, { searchPath: ["tenant"] });
    await knex.transaction(async (trx) => {
      // Only after 200 ms without a reply on the companion connection does the transaction use the single existing
      // table, in which the lock is held.
      let refusal: unknown;
      await until(async () => {
        const since = performance.now();
        refusal = await lockInTransaction(trx, key, { locks: openProvider(knex), waitTimeout: 0 }).catch(
          (error: unknown) => error,
        );
        return !(refusal instanceof LockTimeoutError && performance.now() - since >= 200);
      });
      expect(String(refusal)).toMatch(/^LockConfigError: .*\?schema= to public/);
      await expect(
        lockInTransaction(trx, key, { waitTimeout: 0, locks: openProvider(knex, { schema: "public" }) }),
      ).rejects.toMatchObject({
        code: "LOCK_TIMEOUT",
      });
      await trx.raw("CREATE TABLE tenant.went_on (a integer)");
    });
    expect(await database.tables()).toEqual(["public"]);
    expect(await database.tables("went_on")).toEqual(["tenant"]);
    await lock.release();
  });

  test("the lock is not looked up in another role's personal schema", async () => {
    const role = await newRole(server);
    const database = await freshDatabase(server);
    const locks = await locksOf(openProvider(database.url));
    const key = newKey();
    const lock = await locks.acquire(key);
    await database.query(
      `CREATE SCHEMA ${role} AUTHORIZATION ${role}`,
      `GRANT ALL ON SCHEMA public TO ${role}`,
      `GRANT ALL ON ALL TABLES IN SCHEMA public TO ${role}`,
    );
    const knex = application(as(role, database.url));
    await expect(
      knex.transaction((trx) => lockInTransaction(trx, key, { locks: openProvider(knex), waitTimeout: 0 })),
    ).rejects.toMatchObject({
      code: "LOCK_TIMEOUT",
    });
    await lock.release();
    await knex.transaction((trx: Knex.Transaction) =>
      lockInTransaction(trx, key, { locks: openProvider(knex), waitTimeout: 20_000 }),
    );
    expect(await database.tables()).toEqual(["public"]);
  });
});

describe.runIf(postgres)("an application row, in a transaction on postgres", () => {
  const server = postgres as Server;
  const helpers = {
    optimisticUpdate: (trx: Knex.Transaction, table: string) =>
      optimisticUpdate(trx, { table, key: { id: 1 }, version: "version" }, () => ({ stock: 7 })),
    conditionalUpdate: (trx: Knex.Transaction, table: string) =>
      conditionalUpdate(trx, { table, key: { id: 1 }, when: { stock: 1 } }, { stock: 7 }),
    fencedUpdate: (trx: Knex.Transaction, table: string) =>
      fencedUpdate(trx, { table, key: { id: 1 }, fence: "fence" }, { key: "k", fencingToken: 9n }, { stock: 7 }),
  };

  test.each(Object.entries(helpers))(
    "%s writes to the table that the session resolves, or is rejected and leaves the transaction usable",
    async (_, help) => {
      const role = await newRole(server);
      const database = await freshDatabase(server);
      const row = (schemaName: string) => [
        `CREATE TABLE ${schemaName}.product (id integer, stock integer, version integer, fence bigint)`,
        `INSERT INTO ${schemaName}.product VALUES (1, 1, 1, NULL)`,
      ];
      await database.query("CREATE SCHEMA tenant", "CREATE SCHEMA empty", `GRANT ${role} TO CURRENT_USER`);
      await database.query(...row("public"), ...row("tenant"), `GRANT USAGE ON SCHEMA public, empty TO ${role}`);
      const knex = application(database.url);
      const refused = [
        ["SET LOCAL search_path TO empty", "product", /visible to the transaction's role and search_path/],
        [`SET LOCAL ROLE ${role}`, "public.product", new RegExp(`role ${role} may SELECT and UPDATE`)],
        [`SET LOCAL ROLE ${role}`, "tenant.product", /visible to the transaction's role/],
      ] as const;
      for (const [before, table, why] of refused) {
        await knex.transaction(async (trx) => {
          await trx.raw(before);
          const attempt = help(trx, table);
          await expect(attempt).rejects.toThrow(LockConfigError);
          await expect(attempt).rejects.toThrow(why);
          await trx.raw("RESET ROLE");
          await trx("public.product").insert({ id: 2 });
        });
      }
      await knex.transaction(async (trx) => {
        await trx.raw("SET LOCAL search_path TO tenant, public");
        await help(trx, "product");
      });
      const stock = async (table: string) => (await knex(table).where({ id: 1 }).first("stock")) as unknown;
      expect([await stock("tenant.product"), await stock("public.product")]).toEqual([{ stock: 7 }, { stock: 1 }]);
      // As knex has it, under another name.
      await knex.transaction(async (trx) => {
        await help(trx, "product as item");
      });
      expect(await stock("public.product")).toEqual({ stock: 7 });
      expect(await knex("public.product").where({ id: 2 })).toHaveLength(3);
    },
  );
});

describe.each(servers.filter((server) => !server.postgres))("in a transaction on $name", (server) => {
  test.each(["version", "for-update"] as const)(
    "after USE, strategy %s still takes the provider's lock",
    async (strategy) => {
      const [app, tenant] = [await freshDatabase(server), await freshDatabase(server)];
      await openProvider(tenant.url, { strategy }).createSchema();
      const locks = await locksOf(openProvider(app.url, { strategy }));
      const knex = application(app.url, { pool: { min: 0, max: 1 } });
      const key = newKey();
      const lock = await locks.acquire(key);
      const inTenant = (waitTimeout: number, options: { readonly schema?: string } = {}) =>
        knex.transaction(async (trx) => {
          await trx.raw(`USE ${tenant.name}`);
          await lockInTransaction(trx, key, { locks: openProvider(knex, { strategy, ...options }), waitTimeout });
          expect(await locks.tryAcquire(key)).toBeUndefined();
        });
      await expect(inTenant(0)).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
      await expect(inTenant(0, { schema: app.name })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
      await lock.release();
      await inTenant(2_000);
      // USE outlasts the transaction, so the pooled connection is still in that database.
      await inTenant(2_000);
      await inTenant(2_000, { schema: app.name });
      await (await locks.acquire(key, { waitTimeout: 20_000 })).release();
    },
  );
});

test("in a transaction on SQLite, a temporary table with the same name is ignored", async () => {
  const filename = `${directory()}/locks.db`;
  const knex = knexOnFile(filename);
  const provider = sqlProvider({ filename });
  onTestFinished(() => provider.close());
  await provider.createSchema();
  const key = newKey();
  await knex.transaction(async (trx) => {
    await trx.raw("CREATE TEMP TABLE dlock_leases AS SELECT * FROM main.dlock_leases WHERE 0").catch(() => {});
  });
  await knex.transaction(async (trx) => {
    await lockInTransaction(trx, key, { locks: provider, waitTimeout: 20_000 });
    await trx.raw("CREATE TABLE went_on (a)");
  });
  const side = connect(filename);
  const rows = side.prepare("SELECT claim FROM dlock_leases WHERE key = ?").all(key);
  side.close();
  expect(rows).toEqual([{ claim: "" }]);
});
