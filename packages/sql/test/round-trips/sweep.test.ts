import { describe, expect, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("the sweep on $name", ({ postgres, database }) => {
  const { url } = database;

  test("follows a new client's first lock without delaying it", async () => {
    const table = newTable();
    await openProvider(url, { table }).createSchema();
    const countFirstLock = (key: string) =>
      countRoundTrips(url, () => tryAcquire(claim(openProvider(url, { table }), key)));
    const withoutOldRows = await countFirstLock("one");
    await database.query(`INSERT INTO ${table} VALUES ('old', '', '', 1, 0, 1)`);
    expect(await countFirstLock("other")).toBe(withoutOldRows);
    await expect.poll(() => database.query(`SELECT 1 FROM ${table} WHERE day = 1`), { timeout: 10_000 }).toEqual([]);
  });

  test.each(["exclusive", "shared"] as const)("does not make a free key look held (%s)", async (mode) => {
    const table = newTable();
    await openProvider(url, { table }).createSchema();
    await database.query(`INSERT INTO ${table} VALUES ('old', '', '', 1, 0, 1)`);
    // The trigger keeps the old row locked until the claim has opened a second connection.
    const pause = `CREATE FUNCTION ${table}_pause() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.5); RETURN OLD; END'`;
    if (postgres) await database.query(pause);
    const action = postgres ? `EXECUTE FUNCTION ${table}_pause()` : "SET @slept = SLEEP(0.5)";
    await database.query(`CREATE TRIGGER ${table}_slow BEFORE DELETE ON ${table} FOR EACH ROW ${action}`);
    const provider = openProvider(url, { table });
    await provider.connect();
    expect(await tryAcquire(claim(provider, "old", 60_000, { mode }), 20_000)).toBeGreaterThan(1n);
  });

  test.each(["exclusive", "shared"] as const)("adds no round trip to any %s release", async (mode) => {
    // With one connection, a sweep has finished by the time that the next claim holds the lock.
    const provider = openProvider(url, { table: newTable(), connections: 1 });
    const counts: number[] = [];
    for (let round = 0; round < 101; round++) {
      const holder = claim(provider, "key", 60_000, { mode });
      await tryAcquire(holder);
      counts.push(await countRoundTrips(url, () => holder.release(), { skipsPrepare: true }));
    }
    expect([...new Set(counts)]).toEqual([mode === "exclusive" || postgres ? 1 : 2]);
  });
});
