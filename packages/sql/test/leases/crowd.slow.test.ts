import { createLocks } from "@dlock/core";
import { isSelected, startMariadb } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const terms = [
  ["readers", { mode: "shared" }],
  ["permits", { limit: 1_000 }],
] as const;

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database }) => {
  test.each(terms)("many %s with different owner labels hold one key concurrently", async (_, request) => {
    const providers = [provide(database.url), provide(database.url)] as const;
    const key = newKey();
    const all = Array.from({ length: 600 }, (_, index) =>
      claim(providers[index % 2 ? 1 : 0], key, 60_000, { ...request, owner: `request 😀 ${index}` }),
    );
    const tokens = await Promise.all(all.map((one) => tryAcquire(one, 20_000)));
    expect(new Set(tokens).size).toBe(all.length);
    expect(tokens).not.toContain(undefined);
    const { holders } = await providers[0].inspect(key);
    expect(holders.map(({ owner }) => owner).toSorted()).toEqual(
      all.map((_, index) => `request 😀 ${index}`).toSorted(),
    );
    const renewed = await Promise.all(all.map((one) => one.renew(60_000)));
    expect(renewed).not.toContain(false);
    await Promise.all(all.map((one) => one.release()));
    expect((await providers[0].inspect(key)).holders).toEqual([]);
    expect(await tryAcquire(claim(providers[0], key))).toBeGreaterThan(
      tokens.reduce((one, other) => (one! > other! ? one : other))!,
    );
  });

  test("concurrent permit requests from two processes are granted up to the limit", async () => {
    const providers = [provide(database.url), provide(database.url)] as const;
    const key = newKey();
    for (let round = 0; round < 10; round++) {
      const all = Array.from({ length: 40 }, (_, index) =>
        claim(providers[index % 2 ? 1 : 0], key, 60_000, { limit: 7 }),
      );
      const tokens = await Promise.all(all.map((one) => tryAcquire(one, 20_000)));
      expect(tokens.filter((token) => token !== undefined)).toHaveLength(7);
      await Promise.all(all.map((one) => one.release()));
    }
  });

  test("in a batched renewal, a reader that lost its hold is told so without affecting the others", async () => {
    const provider = provide(database.url);
    const key = newKey();
    const all = Array.from({ length: 20 }, () => claim(provider, key, 60_000, { mode: "shared" }));
    await Promise.all(all.map((one) => tryAcquire(one)));
    const gone = 7;
    const [row] = (await provider.inspect(key)).holders.slice(gone);
    await database.query(`UPDATE dlock_leases_holders SET expires = 1 WHERE token = ${row?.fencingToken}`);
    const renewed = await Promise.all(all.map((one) => one.renew(60_000)));
    expect(renewed.filter((holds) => !holds)).toHaveLength(1);
  });
});

// Only this server counts the statements.
test.runIf(isSelected("mariadb"))(
  "processes that read one key concurrently cause no retry storm, and their releases are batched",
  async () => {
    const database = await startMariadb();
    onTestFinished(() => database.stop());
    const all = await Promise.all(Array.from({ length: 4 }, () => createLocks(database.url)));
    onTestFinished(async () => void (await Promise.all(all.map((locks) => locks.close()))));
    for (const locks of all) await locks.withLock("key", { mode: "shared" }, () => {});
    const asked = async () =>
      Number((await database.query("SHOW GLOBAL STATUS LIKE 'Questions'"))[0]?.["Value"]) +
      Number((await database.query("SHOW GLOBAL STATUS LIKE 'Com_stmt_execute'"))[0]?.["Value"]);
    const before = await asked();
    const readers = 150;
    await Promise.all(
      all.flatMap((locks) =>
        Array.from({ length: readers }, () => locks.withLock("key", { mode: "shared" }, () => {})),
      ),
    );
    // Without batching, each would take six statements.
    expect((await asked()) - before).toBeLessThan(all.length * readers);

    const keys = Array.from({ length: 100 }, (_, index) => `key ${index}`);
    const held = await Promise.all(keys.map((key) => all[0]!.acquire(key)));
    const beforeReleases = await asked();
    await Promise.all(held.map((lock) => lock.release()));
    expect((await asked()) - beforeReleases).toBeLessThan(keys.length / 2);
    expect(await database.query("SELECT 1 FROM dlock_leases WHERE claim <> ''")).toEqual([]);
  },
);
