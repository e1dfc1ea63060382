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

  test("a transaction that loses the race for a lease does not block the winner's renewals", async () => {
    const table = newTable();
    const locks = await locksOf(openProvider(database.url, { table }));
    await locks.withLock("k", () => {});
    const [barrier, waiter] = [await begin(), await begin()];
    const { id } = (await barrier.query("SELECT pg_backend_pid() AS id, pg_advisory_xact_lock(pg_backend_pid())"))
      .rows[0];
    // The barrier stalls a statement after it has read the free lease, and before it locks the row.
    const stall = ` AND pg_advisory_xact_lock_shared(${id}) IS NOT NULL FOR UPDATE`;
    const executor = pgExecutor(waiter);
    const stalling: SqlExecutor = {
      dialect: "postgres",
      transaction: waiter,
      run: (sql, values) => executor.run(sql.replace(" FOR UPDATE", stall), values),
    };
    const abort = new AbortController();
    const waiting = Promise.allSettled([lockInTransaction(stalling, "k", { locks, signal: abort.signal })]);
    const findStalled = `SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND objid = ${id} AND NOT granted`;
    await until(async () => (await database.query(findStalled)).length > 0);

    await locks.acquire("k");
    await barrier.query("COMMIT");
    abort.abort();
    expect(await waiting).toMatchObject([{ status: "rejected" }]);
    await waiter.query("SELECT 1");
    expect(await database.query(`SELECT 1 FROM ${table} WHERE key = 'k' FOR UPDATE SKIP LOCKED`)).toHaveLength(1);
  });

  test("concurrent single attempts of one transaction all get their free keys", async () => {
    const locks = await locksOf(openProvider(database.url, { table: newTable() }));
    // pg deprecates concurrent statements on one client, and warns from the third on.
    const keys = ["a", "b"];
    for (const key of keys) await locks.withLock(key, () => {});
    const executor = pgExecutor(await begin());
    await Promise.all(keys.map((key) => lockInTransaction(executor, key, { locks, waitTimeout: 0 })));
    for (const key of keys) expect(await locks.tryAcquire(key)).toBeUndefined();
  });
});
