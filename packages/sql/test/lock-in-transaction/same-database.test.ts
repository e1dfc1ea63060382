import { lockInTransaction, pgExecutor, type SqlProvider } from "@dlock/sql";
import { startMariadb, startMysql, startPostgres } from "@dlock/testbed";
import type { Knex } from "knex";
import pg from "pg";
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
    knex.on("query", ({ sql }: { sql: string }) => {
      if (/AS started|AS server/.test(sql)) checks.push(sql);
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
