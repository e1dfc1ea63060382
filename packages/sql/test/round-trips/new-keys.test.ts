import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { startPooler } from "../helpers/pooler.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { application, newKey, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("new keys on $name", ({ name, database }) => {
  const { url } = database;
  async function open(table = newTable()) {
    const provider = openProvider(url, { table, connections: 1 });
    await tryAcquire(claim(provider, newKey()));
    return (keys: readonly string[]) => Promise.all(keys.map((key) => tryAcquire(claim(provider, key), 20_000)));
  }

  test("are acquired in one round trip", async () => {
    const take = await open();
    expect(await countRoundTrips(url, async () => expect(await take(["new"])).not.toContain(undefined))).toBe(1);
  });

  test.runIf(name === "postgres")("share a statement", async () => {
    const provider = openProvider(url, { table: newTable(), connections: 1 });
    await provider.connect();
    const deadline = performance.now() + 20_000;
    const count = await countRoundTrips(url, async () => {
      const attempts = Array.from({ length: 64 }, () => claim(provider, newKey()).tryAcquire(deadline));
      expect(await Promise.all(attempts)).not.toContain(undefined);
    });
    // The first attempt does not wait for a batch.
    expect(count).toBe(2);
  });

  test("get one holder each when clients ask twice and in opposite orders", { retry: 0 }, async () => {
    const table = newTable();
    const [one, other] = [await open(table), await open(table)];
    const keys = Array.from({ length: 20 }, newKey);
    const [forward, backward] = [[...keys, ...keys], keys.toReversed()];
    const tokens = (await Promise.all([one(forward), other(backward)])).flat();
    const granted = [...forward, ...backward].filter((_, at) => tokens[at] !== undefined);
    expect(granted.toSorted()).toEqual(keys.toSorted());
  });

  test.skipIf(name === "postgres")("are granted behind a pooler, where a locked row is still skipped", async () => {
    const table = newTable();
    const provider = openProvider(await startPooler(database), { table });
    const first = claim(provider, "key");
    expect(await tryAcquire(first, 20_000)).toBeTypeOf("bigint");
    await first.release();
    const trx = await application(url).transaction();
    onTestFinished(async () => void (await trx.rollback()));
    await trx.raw(`UPDATE ${table} SET owner = 'transaction'`);
    expect(await tryAcquire(claim(provider, "key"), 20_000)).toBeUndefined();
  });

  test("are granted beside a key that a transaction has inserted and not committed", async () => {
    const table = newTable();
    const take = await open(table);
    const trx = await application(url).transaction();
    onTestFinished(async () => void (await trx.rollback()));
    await trx.raw(`INSERT INTO ${table} VALUES ('c', '', '', 1, 0, 1)`);
    const tokens = await take(["a", "b", "c", "d"]);
    expect(tokens.map((token) => token !== undefined)).toEqual([true, true, false, true]);
  });
});
