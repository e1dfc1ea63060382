import { createLocks } from "@dlock/core";
import { drizzleExecutor, lockInTransaction } from "@dlock/sql";
import { isSelected, startPostgres } from "@dlock/testbed";
import { sql } from "drizzle-orm";
import { drizzle } from "drizzle-orm/postgres-js";
import postgres from "postgres";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newKey } from "../helpers/server.js";

async function restartAsStandby(database: Awaited<ReturnType<typeof startPostgres>>) {
  // `touch` does not read its input, so a row could meet a closed pipe.
  await database.query("COPY (SELECT WHERE false) TO PROGRAM 'touch standby.signal'");
  await database.query("CHECKPOINT");
  await database.server.restart({ keepData: true });
  expect(await database.query("SELECT pg_is_in_recovery() AS standby")).toEqual([{ standby: true }]);
}

describe.runIf(isSelected("postgres"))("during a failover", () => {
  test("a client that reaches a standby waits until it is promoted", async () => {
    const database = await startPostgres();
    onTestFinished(() => database.stop());
    const options = ["strategy=version", "strategy=for-update", "strategy=advisory"];
    const all = await Promise.all(options.map((option) => createLocks(`${database.url}?${option}`)));
    onTestFinished(async () => void (await Promise.all(all.map((locks) => locks.close()))));
    const key = newKey();
    for (const locks of all) await locks.withLock(key, async () => {});
    await restartAsStandby(database);
    // Its tables are yet to be created.
    const fresh = await createLocks(`${database.url}?table=fresh`);
    onTestFinished(() => fresh.close());
    all.push(fresh);
    for (const locks of all) {
      await expect(locks.tryAcquire(key)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    }
    const waiting = all.map((locks) => locks.acquire(key, { waitTimeout: 20_000 }));
    await database.query("SELECT pg_promote()");
    for (const lock of await Promise.all(waiting)) await lock.release();
  });

  test.each([
    { strategy: "version" },
    { strategy: "for-update" },
    { strategy: "advisory" },
    { strategy: "advisory", keys: "numeric" },
  ] as const)("a transaction gets no lock on a standby until it is promoted, with %o", async (options) => {
    const database = await startPostgres();
    onTestFinished(() => database.stop());
    await using locks = await createLocks(openProvider(database.url, options));
    await locks.withLock("7", () => {});
    await restartAsStandby(database);
    const knex = application(database.url);

    await knex.transaction(async (trx) => {
      const refusal = { code: "LOCK_CONFIG", message: expect.stringContaining("on the primary") };
      await expect(lockInTransaction(trx, "7", { locks })).rejects.toMatchObject(refusal);
      expect(await trx("pg_locks").where({ locktype: "advisory" })).toEqual([]);
    });
    await database.query("SELECT pg_promote()");
    await knex.transaction((trx) => lockInTransaction(trx, "7", { locks }));
  });

  test("a transaction gets no advisory lock on a standby if its library renames columns", async () => {
    const database = await startPostgres();
    onTestFinished(() => database.stop());
    await restartAsStandby(database);
    await using locks = await createLocks(`${database.url}?strategy=advisory`);
    const client = postgres(database.url, { transform: postgres.pascal });
    onTestFinished(() => client.end());

    const transaction = drizzle(client).transaction((tx) =>
      lockInTransaction(drizzleExecutor(tx, sql, "postgres"), "k", { locks }),
    );
    await expect(transaction).rejects.toMatchObject({ code: "LOCK_CONFIG", value: "standby" });
  });
});
