import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { createLocks, type Lock } from "@dlock/core";
import { conditionalUpdate, fencedUpdate, lockInTransaction, optimisticUpdate } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import { createPool } from "mysql2";
import pg from "pg";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newKey, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("pg on $name", ({ database }) => {
  test("a client owns a lock until its COMMIT, and a client and a pool update rows", async () => {
    await using locks = await createLocks(database.url, { waitTimeout: 20_000 });
    const pool = new pg.Pool({ connectionString: database.url });
    const client = await pool.connect();
    onTestFinished(() => {
      client.release();
      return pool.end();
    });
    const [key, place] = [newKey(), { table: newTable(), key: { id: 1 } }];
    await pool.query(`CREATE TABLE ${place.table} AS SELECT 1 AS id, 10 AS units, 1 AS version, 0::bigint AS fence`);
    await client.query("BEGIN");
    await lockInTransaction(client, key, { locks });
    expect(await conditionalUpdate(client, { ...place, when: { units: 10 } }, { units: 9 })).toBe(true);
    expect(await locks.tryAcquire(key)).toBeUndefined();
    await client.query("COMMIT");
    await locks.withLock(key, (lock) => fencedUpdate(pool, { ...place, fence: "fence" }, lock, { version: 5 }));
    const row = await optimisticUpdate(pool, { ...place, version: "version" }, () => ({}));
    expect(row).toMatchObject({ units: 9, version: 6 });
  });
});

describe.each(await openServers("mariadb", "mysql"))("mysql2 on $name", ({ database }) => {
  function openPool() {
    const pool = createPool({ uri: database.url.replace("mariadb:", "mysql:"), connectionLimit: 2 });
    const checkOut = async () => {
      const connection = await pool.promise().getConnection();
      await connection.beginTransaction();
      return connection;
    };
    onTestFinished(() => pool.promise().end());
    return { pool, checkOut };
  }

  test("a connection with callbacks and each of its promise wrappers are one transaction", async () => {
    const [locks, key] = [openProvider(database.url), newKey()];
    const { pool } = openPool();
    const connection = await promisify(pool.getConnection.bind(pool))();
    await connection.promise().beginTransaction();
    await lockInTransaction(connection, key, { locks });
    for (let call = 0; call < 3; call++) await lockInTransaction(connection.promise(), key, { locks, waitTimeout: 0 });
    await connection.promise().commit();
  });

  test("only a second call since the connection left its pool asks whether its transaction has ended", async () => {
    const [locks, { checkOut }] = [openProvider(database.url), openPool()];
    const readings: number[] = [];
    for (const calls of [1, 1, 2]) {
      const connection = await checkOut();
      const query = vi.spyOn(connection, "query");
      for (let call = 0; call < calls; call++) {
        await lockInTransaction(connection, newKey(), { locks, checkSnapshot: false });
      }
      readings.push(query.mock.calls.filter(([sql]) => JSON.stringify(sql).includes("SHOW SESSION STATUS")).length);
      await connection.commit();
      connection.release();
    }
    expect(readings).toEqual([0, 0, 1]);
  });

  test("a later transaction leaves the new holder alone if the last one got the key by waiting for its row", async () => {
    const [table, key, { checkOut }] = [newTable(), newKey(), openPool()];
    await using locks = await createLocks(openProvider(database.url, { table }), { waitTimeout: 30_000 });
    const [first, second] = [await checkOut(), await checkOut()];
    const options = { locks, checkSnapshot: false };
    await lockInTransaction(first, key, options);
    const waiting = lockInTransaction(second, key, options);
    const findWait = `SELECT 1 FROM information_schema.processlist WHERE id = ${second.threadId} AND info LIKE '%FOR UPDATE'`;
    await until(async () => (await database.query(findWait)).length > 0, 20_000);
    await first.commit();
    await waiting;
    await second.commit();
    await using _holder = await locks.acquire(key);
    await second.beginTransaction();
    await expect(lockInTransaction(second, key, { ...options, waitTimeout: 0 })).rejects.toMatchObject({
      code: "LOCK_TIMEOUT",
    });
    // The holder could not renew if the transaction had locked its row.
    const unlocked = await database.query(`SELECT 1 FROM ${table} WHERE \`key\` = '${key}' FOR UPDATE SKIP LOCKED`);
    await second.rollback();
    expect(unlocked).toHaveLength(1);
  });

  test("a call after a rollback to a savepoint does not lock the row of the key's next holder", async () => {
    const [table, key, { checkOut }] = [newTable(), newKey(), openPool()];
    await using locks = await createLocks(openProvider(database.url, { table }), { waitTimeout: 30_000 });
    await locks.withLock(key, () => {});
    const connection = await checkOut();
    await connection.query("SAVEPOINT helper");
    await lockInTransaction(connection, key, { locks });
    // The slow statement gives dlock the time to notice the rollback, and to free the lease.
    const execute = connection.execute.bind(connection);
    let next: Lock | undefined;
    vi.spyOn(connection, "execute").mockImplementationOnce(async (sql: unknown, values) => {
      await sleep(400);
      next = await locks.tryAcquire(key);
      return execute(sql as string, values);
    });
    await connection.query("ROLLBACK TO helper");
    const error = await lockInTransaction(connection, key, { locks, waitTimeout: 0 }).catch((cause: unknown) => cause);
    const unlocked = await database.query(`SELECT 1 FROM ${table} WHERE \`key\` = '${key}' FOR UPDATE SKIP LOCKED`);
    await connection.rollback();
    await next?.release();
    expect({ error, hasNextHolder: next !== undefined, unlocked }).toEqual({ hasNextHolder: false, unlocked: [] });
  });
});
