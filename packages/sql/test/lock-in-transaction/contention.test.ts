import { setTimeout } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { acquireById, extendById, releaseById } from "@dlock/core/recipes";
import { lockInTransaction } from "@dlock/sql";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ postgres, database }) => {
  const accesses = [{ mode: "shared" } as const, { limit: 2 }];

  async function setUp(connections?: number) {
    const table = newTable();
    const provider = openProvider(database.url, { table, connections });
    const warnings: string[] = [];
    const locks = await createLocks(provider, { on: { warning: ({ code }) => warnings.push(code) } });
    onTestFinished(() => locks.close());
    await locks.withLock("used", { mode: "shared" }, () => {});
    const trx = await application(database.url).transaction();
    onTestFinished(async () => void (await trx.rollback()));
    return { table, locks, warnings, trx, hold: (key: string) => lockInTransaction(trx, key, { locks: provider }) };
  }

  test.each(accesses)("a call with %j treats a transaction's lock on a new key as contention", async (access) => {
    const { locks, warnings, trx, hold } = await setUp();
    await hold("k");
    expect(await locks.tryAcquire("k", access)).toBeUndefined();
    const waiting = locks.acquire("k", access);
    await expect(locks.acquire("k", { ...access, waitTimeout: 1_500 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await trx.commit();
    expect(await (await waiting).release()).toBe(true);
    expect(warnings).toEqual([]);
  });

  test.runIf(postgres)("readers that wait for a transaction leave the only connection to other calls", async () => {
    const { table, locks, trx, hold } = await setUp(1);
    const keys = ["a", "b", "c"];
    for (const key of keys) await hold(key);
    const waits = keys.map((key) => locks.withLock(key, { mode: "shared" }, () => key));
    const observer = application(database.url);
    const blocked = () =>
      observer("pg_stat_activity").where({ wait_event: "transactionid" }).whereLike("query", `%${table}%`);
    let blockedCount = 0;
    for (let sample = 0; sample < 100; sample++) {
      blockedCount += (await blocked()).length;
      await setTimeout(10);
    }
    expect(blockedCount).toBeLessThan(50);
    expect(await locks.tryWithLock("other", () => "ran")).toEqual({ result: "ran" });
    await trx.commit();
    expect(await Promise.all(waits)).toEqual(keys);
  });

  test.runIf(postgres)("a reader of a new key still reports a locked table", async () => {
    const { table, locks, trx } = await setUp();
    await trx.raw(`LOCK TABLE ${table} IN SHARE MODE`);
    await expect(locks.tryAcquire("k", { mode: "shared" })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  });

  test.each(["new", "used"])("an id does not hold the %s key that a transaction holds", async (key) => {
    const { locks, warnings, hold } = await setUp();
    await hold(key);
    expect(await releaseById(locks, key, "id")).toBe(false);
    expect(await extendById(locks, key, "id", { ttl: 30_000 })).toBe(false);
    const acquiring = acquireById(locks, key, "id", { ttl: 30_000, waitTimeout: 0 });
    await expect(acquiring).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    expect(warnings).toEqual([]);
  });

  test("extendById does not deny the id's lock because another session has locked its row", async () => {
    const { table, locks, trx } = await setUp();
    await acquireById(locks, "k", "id", { ttl: 60_000 });
    await trx(table).where({ key: "k" }).forUpdate();
    const extending = extendById(locks, "k", "id", { ttl: 60_000, backendTimeout: 2_500 });
    await expect(extending).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  });
});
