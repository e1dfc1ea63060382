import { lockInTransaction, pgExecutor, type SqlExecutor } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { locksOf, openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("on $name", ({ database }) => {
  async function begin() {
    const client = new pg.Client({ connectionString: database.url });
    await client.connect();
    onTestFinished(() => client.end());
    await client.query("BEGIN");
    return client;
  }

  async function setUp() {
    const table = newTable();
    const locks = await locksOf(openProvider(database.url, { table }));
    await locks.withLock("used", () => {});
    return { table, locks };
  }

  /** Rolls the blocker back as soon as the attempt's first wait has timed out, so any second wait gets the lock. */
  async function beginBehind(blocker: pg.Client): Promise<SqlExecutor> {
    const client = await begin();
    const executor = pgExecutor(client);
    return {
      dialect: "postgres",
      transaction: client,
      async run(sql, values) {
        const answer = await executor.run(sql, values);
        if (sql.startsWith("DO ")) await blocker.query("ROLLBACK");
        return answer;
      },
    };
  }

  // Adding a page to the table blocks inserts in the same way, but no statement can keep that lock.
  test("a single attempt gets a new key although the table briefly blocks inserts", async () => {
    const { table, locks } = await setUp();
    const blocker = await begin();
    await blocker.query(`LOCK TABLE ${table} IN SHARE MODE`);
    await lockInTransaction(await beginBehind(blocker), "new", { locks, waitTimeout: 0 });
    expect(await locks.tryAcquire("new")).toBeUndefined();
  });

  test("a single attempt gives up on a table that keeps blocking inserts, and its transaction survives", async () => {
    const { table, locks } = await setUp();
    const [blocker, client] = [await begin(), await begin()];
    await blocker.query(`LOCK TABLE ${table} IN SHARE MODE`);
    const attempt = lockInTransaction(pgExecutor(client), "new", { locks, waitTimeout: 0 });
    await expect(attempt).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    expect((await client.query("COMMIT")).command).toBe("COMMIT");
  });

  test("a repeat does not abort the connection's next transaction", async () => {
    const { table, locks } = await setUp();
    const [blocker, client] = [await begin(), await begin()];
    await blocker.query(`LOCK TABLE ${table} IN SHARE MODE`);
    const executor = pgExecutor(client);
    let transaction = {};
    let hasStalled = false;
    const reused: SqlExecutor = {
      dialect: "postgres",
      get transaction() {
        return transaction;
      },
      async run(sql, values) {
        if (hasStalled) {
          await client.query("ROLLBACK; BEGIN");
          transaction = {};
        }
        const answer = await executor.run(sql, values);
        hasStalled = sql.includes("AS stalled");
        return answer;
      },
    };
    const attempt = lockInTransaction(reused, "new", { locks, waitTimeout: 0 });
    await expect(attempt).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    expect((await client.query("COMMIT")).command).toBe("COMMIT");
  });

  test.each(["new", "used"])("a single attempt does not wait for a transaction that holds a %s key", async (key) => {
    const { locks } = await setUp();
    const holder = await begin();
    await lockInTransaction(pgExecutor(holder), key, { locks });
    const attempt = lockInTransaction(await beginBehind(holder), key, { locks, waitTimeout: 0 });
    await expect(attempt).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  });

  test("a single attempt does not queue behind another waiter", async () => {
    const { table, locks } = await setUp();
    const [holder, waiter] = [await begin(), await begin()];
    await lockInTransaction(pgExecutor(holder), "used", { locks });
    const waiting = waiter.query(`SELECT 1 FROM ${table} WHERE key = 'used' FOR UPDATE; COMMIT`);
    const findWaiter = `SELECT 1 FROM pg_locks WHERE locktype = 'tuple' AND relation = CAST('${table}' AS regclass)`;
    await until(async () => (await database.query(findWaiter)).length > 0);
    const attempt = lockInTransaction(await beginBehind(holder), "used", { locks, waitTimeout: 0 });
    await expect(attempt).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await waiting;
  });
});
