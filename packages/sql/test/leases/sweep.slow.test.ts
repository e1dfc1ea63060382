import { createLocks } from "@dlock/core";
import { sqlProvider, type SqlProvider } from "@dlock/sql";
import { describe, expect, onTestFinished, test } from "vitest";
import { micros, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", (server) => {
  test("a queue entry from a clock that was ahead is deleted, unlike a hold from that clock", async () => {
    const { database } = server;
    const table = newTable();
    const locks = await createLocks({ url: database.url, table }, { connect: true });
    onTestFinished(() => locks.close());
    const row = (id: string, group: string, seconds: number) =>
      `('other', '${id}', '${group}', '${id}', 1, ${micros(server)} + ${seconds * 1_000_000})`;
    const rows = [row("stale", "place", 3_600), row("waiter", "place", 19), row("reader", "shared/1", 3_600)];
    await database.query(`INSERT INTO ${table}_holders VALUES ${rows.join(", ")}`);
    for (let releases = 0; releases < 32; releases++) await locks.withLock("mine", { limit: 2 }, async () => {});
    await expect
      .poll(() => database.query(`SELECT owner FROM ${table}_holders ORDER BY owner`), { timeout: 10_000 })
      .toEqual([{ owner: "reader" }, { owner: "waiter" }]);
  });

  test("the row of a lock that was held for days stays once its holder has written it again", async () => {
    const { database } = server;
    const table = newTable();
    const provider = provideAdvisory(database.url, table);
    const holder = claim(provider, "long");
    const token = (await tryAcquire(holder)) ?? 0n;
    const day = 86_400_000_000;
    await database.query(`UPDATE ${table} SET day = day - 5, version = version - 5 * ${day} WHERE version > ${day}`);
    expect(await holder.raise?.(token)).toBe(true);
    // Each provider starts a sweep when it connects. The old row shows when that has finished.
    await database.query(`INSERT INTO ${table} VALUES ('old', '', '', 1, 0, 1)`);
    await provideAdvisory(database.url, table).connect();
    await expect.poll(() => database.query(`SELECT 1 FROM ${table} WHERE day = 1`), { timeout: 10_000 }).toEqual([]);
    expect((await provider.inspect("long")).holders).toMatchObject([{ owner: "test" }]);
    await holder.release();
  });
});

function provideAdvisory(url: string, table: string): SqlProvider {
  const provider = sqlProvider({ url }, { table, strategy: "advisory" });
  onTestFinished(() => provider.close());
  return provider;
}
