import { describe, expect, test } from "vitest";
import { opened } from "../helpers/fresh-database.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { newTable, openServers } from "../helpers/server.js";
import { ask, claim } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("the sweep on $name", ({ database }) => {
  const { url } = database;

  test("follows a new client's first lock without delaying it", async () => {
    const table = newTable();
    await opened(url, { table }).createSchema();
    const countFirstLock = (key: string) => countRoundTrips(url, () => ask(claim(opened(url, { table }), key)));
    const withoutOldRows = await countFirstLock("one");
    await database.query(`INSERT INTO ${table} VALUES ('old', '', '', 1, 0, 1)`);
    expect(await countFirstLock("other")).toBe(withoutOldRows);
    await expect.poll(() => database.query(`SELECT 1 FROM ${table} WHERE day = 1`), { timeout: 10_000 }).toEqual([]);
  });

  test.each(["exclusive", "shared"] as const)("adds no round trip to any %s release", async (mode) => {
    // With one connection, a sweep has finished by the time that the next claim holds the lock.
    const provider = opened(url, { table: newTable(), connections: 1 });
    const counts: number[] = [];
    for (let round = 0; round < 101; round++) {
      const holder = claim(provider, "key", 60_000, { mode });
      await ask(holder);
      counts.push(await countRoundTrips(url, () => holder.release()));
    }
    // The first release may have to prepare its statements.
    expect([...new Set(counts.slice(1))]).toEqual([mode === "exclusive" ? 1 : 2]);
  });
});
