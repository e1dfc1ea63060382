import { createLocks } from "@dlock/core";
import { lockInTransaction, mysql2Executor, sqlProvider } from "@dlock/sql";
import { isSelected, startMariadb, startMysql } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { createPool } from "mysql2/promise";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newKey, newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const servers = await openServers("mariadb", "mysql");

test.runIf(isSelected("mariadb"))("a server that rejects this host causes a configuration error", async () => {
  const server = await startMariadb();
  onTestFinished(() => server.stop());
  // The server rejects a host without any users before the login. This statement's session stays open.
  for (const sql of ["DROP USER dlock@'%'", "FLUSH PRIVILEGES"]) await server.query(sql);
  for (const strategy of ["version", "for-update", "advisory"]) {
    const locks = await createLocks(`${server.url}?strategy=${strategy}`);
    onTestFinished(() => locks.close());
    const refusal = {
      code: "LOCK_CONFIG",
      message: expect.stringMatching(/not allowed to connect .* from this host: CREATE USER/),
    };
    await expect(locks.acquire(newKey())).rejects.toMatchObject(refusal);
  }
});

describe.each(servers)("strategy version on $name", ({ name, database }) => {
  test("sessions in different time zones, and modes of SQL, agree about a lease", async () => {
    const key = newKey();
    const inZone = (zone: string, mode: string) => {
      const afterCreate = (
        raw: { query(sql: string, done: (error: Error | null) => void): void },
        done: (error: Error | null) => void,
      ) => raw.query(`SET time_zone = '${zone}', sql_mode = '${mode}'`, done);
      const provider = sqlProvider(application(database.url, { pool: { min: 0, max: 2, afterCreate } }));
      onTestFinished(() => provider.close());
      return provider;
    };
    const [east, west] = [inZone("+13:00", "ANSI_QUOTES,NO_BACKSLASH_ESCAPES"), inZone("-12:00", "PIPES_AS_CONCAT")];
    const holder = claim(east, key, 60_000, { owner: `it's "me" \\ 😀` });
    const sentAt = performance.now();
    const token = (await tryAcquire(holder)) ?? 0n;
    expect(Math.abs(Number(token) / 1_000 - Date.now())).toBeLessThan(5_000);
    expect(await tryAcquire(claim(west, key))).toBeUndefined();
    const [seen] = (await west.inspect(key)).holders;
    expect(seen?.owner).toBe(`it's "me" \\ 😀`);
    expect(seen?.expiresIn).toBeGreaterThan(60_000 - (performance.now() - sentAt) - 5);
    expect(seen?.expiresIn).toBeLessThanOrEqual(60_000);
    await holder.release();
    expect(await tryAcquire(claim(west, key))).toBeGreaterThan(token);
  });

  test.each(["version", "for-update", "advisory"] as const)(
    "whatever character set a session has, a key is one lock, under %s",
    async (strategy) => {
      const table = newTable();
      const providers = ["utf8mb4", "latin1", "utf8mb3"].map((charset) => {
        const afterCreate = (
          raw: { query(sql: string, done: (error: Error | null) => void): void },
          done: (error: Error | null) => void,
        ) => raw.query(`SET NAMES ${charset}`, done);
        const knex = application(database.url, { pool: { min: 0, max: 2, afterCreate } });
        const provider = sqlProvider(knex, { strategy, table });
        onTestFinished(() => provider.close());
        return provider;
      });
      for (const key of ["straße", "k🍎"].map((name) => name + newKey())) {
        const [holder, ...others] = providers.map((provider) => claim(provider, key, 5_000, { owner: "Zoë 😀" }));
        expect(await tryAcquire(holder!)).toBeTypeOf("bigint");
        for (const other of others) expect(await tryAcquire(other)).toBeUndefined();
        await holder!.release();
        await Promise.all(others.map((other) => other.release()));
      }
    },
  );

  test("an aborted call locks nothing in the next transaction on its connection", async () => {
    const pool = createPool({ uri: database.url.replace("mariadb:", "mysql:"), connectionLimit: 1 });
    onTestFinished(() => pool.end());
    const provider = sqlProvider(pool, { strategy: "for-update", table: newTable() });
    onTestFinished(() => provider.close());
    const locks = await createLocks(provider);
    await (await locks.acquire("first")).release();
    for (const ms of [0, 3, 6, 10, 15, 20, 30]) {
      // dlock closes its companion connections after a second, so the next call opens a new one.
      await sleep(1_100);
      const key = newKey();
      const client = await pool.getConnection();
      await client.beginTransaction();
      const signal = AbortSignal.timeout(ms);
      // It does not matter whether the call got the lock before it was aborted, because the rollback releases it.
      await lockInTransaction(mysql2Executor(client), key, { locks: provider, signal }).catch(() => {});
      await client.rollback();
      await client.beginTransaction();
      await sleep(100);
      // A companion statement may lock the row briefly, whereas the transaction would lock it until it ends.
      expect(await locks.withLock(key, { waitTimeout: 20_000 }, () => ms)).toBe(ms);
      await client.rollback();
      client.release();
    }
  });

  test("setting the clock back after a reader inserts its pending row does not admit the reader", async () => {
    const [key, table] = [newKey(), newTable()];
    const provider = provide(database.url, { table });
    const [before, reader] = [1, 2].map(() => claim(provider, key, 60_000, { mode: "shared" }));
    if (!before || !reader) throw new Error();
    const token = (await tryAcquire(before)) ?? 0n;
    await before.release();
    // Simulate setting the clock back by a minute after the pending row was inserted.
    await database.query(
      `CREATE TRIGGER ${table}_back BEFORE INSERT ON ${table}_holders FOR EACH ROW SET NEW.expires = NEW.expires + 60000000`,
    );
    // The lease is not held, and cannot be acquired yet.
    const busy = await application(database.url).transaction();
    await busy(table).where({ key }).forUpdate();
    const asked = tryAcquire(reader);
    await sleep(100);
    await busy.commit();
    expect((await asked) ?? (await tryAcquire(reader))).toBeGreaterThan(token);
  });

  test.runIf(isSelected(name))("leases still work on a server whose clock is frozen during a statement", async () => {
    const still = await (name === "mariadb" ? startMariadb : startMysql)({ "sysdate-is-now": "ON" });
    onTestFinished(() => still.stop());
    const provider = provide(still.url);
    const [key, dead] = [newKey(), newKey()];
    const holder = claim(provider, key, 30_000);
    const [token] = [await tryAcquire(holder), await tryAcquire(claim(provider, dead, 200))];
    expect(await holder.renew(60_000)).toBe(true);
    expect((await provider.inspect(key)).holders[0]?.expiresIn).toBeGreaterThan(30_000);
    await sleep(400);
    expect(await tryAcquire(claim(provider, key))).toBeUndefined();
    expect(await tryAcquire(claim(provider, dead))).toBeTypeOf("bigint");
    expect(await tryAcquire(holder)).toBe(token);
  });
});
