import {
  drizzleExecutor,
  kyselyExecutor,
  lockInTransaction,
  pgExecutor,
  type SqlExecutor,
  type SqlProvider,
  typeormExecutor,
} from "@dlock/sql";
import { startMariadb, startMysql, startPostgres } from "@dlock/testbed";
import { sql } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import type { Knex } from "knex";
import { Kysely, PostgresDialect } from "kysely";
import pg from "pg";
import { DataSource } from "typeorm";
import { describe, expect, onTestFinished, test } from "vitest";
import { as, freshDatabase, locksOf, newRole, openProvider } from "../helpers/fresh-database.js";
import { application, newKey, newTable, openServers } from "../helpers/server.js";

const starters = { postgres: startPostgres, mariadb: startMariadb, mysql: startMysql };
const rejection = { code: "LOCK_CONFIG", field: "locks" };

const lock = (knex: Knex, locks: SqlProvider, key = newKey()) =>
  knex.transaction((trx) => lockInTransaction(trx, key, { locks, waitTimeout: 0 }));

/** A call goes unchecked if a busy machine delays the check, so this repeats it. */
const expectRejection = (call: () => Promise<unknown>) =>
  expect.poll(() => call().catch((error: unknown) => error), { timeout: 15_000 }).toMatchObject(rejection);

type InTransaction = (work: (executor: SqlExecutor) => Promise<unknown>) => Promise<unknown>;

function poolFor(url: string): pg.Pool {
  const pool = new pg.Pool({ connectionString: url });
  // `end` resolves before its connections have closed, so the drop of the test's database can still terminate one.
  pool.on("error", () => {});
  onTestFinished(() => pool.end());
  return pool;
}

const instances: Record<string, (url: string) => Promise<InTransaction>> = {
  async Drizzle(url) {
    const db = drizzle(poolFor(url));
    return (work) => db.transaction((tx) => work(drizzleExecutor(tx, sql, "postgres")));
  },
  async Kysely(url) {
    const db = new Kysely({ dialect: new PostgresDialect({ pool: poolFor(url) }) });
    return (work) => db.transaction().execute((trx) => work(kyselyExecutor(trx, "postgres")));
  },
  async TypeORM(url) {
    const source = await new DataSource({ type: "postgres", url }).initialize();
    onTestFinished(() => source.destroy());
    return (work) => source.transaction((manager) => work(typeormExecutor(manager, "postgres")));
  },
};

describe.each(await openServers("postgres", "mariadb", "mysql"))("lockInTransaction on $name", (server) => {
  const { database, postgres } = server;
  const options = () => ({ table: newTable(), strategy: postgres ? "advisory" : "version" }) as const;

  test("rejects locks on another server, also after it has accepted them for their own", async () => {
    const other = await starters[server.name]();
    onTestFinished(() => other.stop());
    const locks = openProvider(other.url, options());
    await lock(application(other.url), locks);
    const knex = application(database.url);
    await expectRejection(() => lock(knex, locks));
  });

  test("accepts another address of the same database, and stops checking it", async () => {
    const link = await database.link();
    onTestFinished(() => link.close());
    const [knex, locks] = [application(database.url), openProvider(link.url, options())];
    const checks: string[] = [];
    knex.on("query", ({ sql: text }: { sql: string }) => {
      if (/AS started|AS server/.test(text)) checks.push(text);
    });
    await expect.poll(() => lock(knex, locks).then(() => checks.length), { timeout: 15_000 }).toBeGreaterThan(0);
    checks.length = 0;
    await lock(knex, locks);
    expect(checks).toEqual([]);
  });

  test.runIf(postgres)("rejects locks in another database", async () => {
    const locks = openProvider((await freshDatabase(server)).url, options());
    const client = new pg.Client(database.url);
    onTestFinished(() => client.end());
    await client.connect();
    await client.query("BEGIN");
    await expectRejection(() => lockInTransaction(pgExecutor(client), newKey(), { locks }));
  });

  test.runIf(postgres).each(Object.entries(instances))("checks each instance of %s", async (_, open) => {
    const { url } = await freshDatabase(server);
    const locks = openProvider(url, options());
    const [same, other] = [await open(url), await open(database.url)];
    const take = (executor: SqlExecutor) => lockInTransaction(executor, newKey(), { locks, waitTimeout: 0 });
    for (let call = 0; call < 3; call++) await same(take);
    await expectRejection(() => other(take));
  });

  test.runIf(postgres)("proceeds if the role may not identify the server", async () => {
    const fresh = await freshDatabase(server);
    await fresh.query("REVOKE EXECUTE ON FUNCTION pg_postmaster_start_time() FROM PUBLIC");
    await lock(application(as(await newRole(server), fresh.url)), openProvider(fresh.url, options()));
  });

  test.skipIf(postgres)("excludes the holders in another database of the same server", async () => {
    const [knex, locks] = [application(database.url), openProvider((await freshDatabase(server)).url)];
    const held = await (await locksOf(locks)).acquire("k");
    await expect(lock(knex, locks, "k")).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await held.release();
    await lock(knex, locks, "k");
  });
});
