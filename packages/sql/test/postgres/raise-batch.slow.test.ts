import { createLocks } from "@dlock/core";
import { migrate } from "@dlock/core/combinators";
import { deadlineIn, requestFor } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newKey, newTable, openServers, provide } from "../helpers/server.js";

describe.each(await openServers("postgres"))("raising many tokens at once on $name", ({ database }) => {
  async function holdFive(strategy: "version" | "advisory") {
    const table = newTable();
    const provider = provide(database.url, { table, strategy });
    const holds = await Promise.all(
      [0, 1, 2, 3, 4].map(async (index) => {
        const key = `${index} "\\ ü`;
        const claim = provider.claim(requestFor(key, { ttl: 60_000 }));
        const token = (await claim.tryAcquire(deadlineIn(30_000)))!;
        // A JSON number could not represent this floor.
        return { claim, token, floor: 2n ** 54n + BigInt(2 * index + 1) };
      }),
    );
    const versions = async () => {
      const rows = await database.query(`SELECT version FROM ${table} WHERE key <> '' ORDER BY key`);
      return rows.map((row) => BigInt(String(row["version"])));
    };
    const raiseAll = () => holds.map(({ claim, floor }) => claim.raise!(floor));
    return { table, holds, versions, raiseAll };
  }

  describe.each(["version", "advisory"] as const)("with %s", (strategy) => {
    test("a burst of a distant migration does not time out in the queue for a connection", async () => {
      const link = await database.link();
      onTestFinished(() => link.close());
      const from = provide(link.url, { table: newTable(), strategy });
      const to = provide(database.url, { table: newTable() });
      // The first backend issues the older token, so it is the one that every attempt has to raise.
      await using locks = await createLocks(migrate({ from, to, names: { from: "a", to: "b" } }), {
        on: { warning() {} },
      });
      const call = () => locks.withLock(newKey(), () => {});
      await Promise.all(Array.from({ length: 20 }, call));
      link.delay(100);
      const burst = await Promise.allSettled(Array.from({ length: 300 }, call));
      expect(burst.find(({ status }) => status === "rejected")).toBeUndefined();
    });

    test("each key gets its highest floor", async () => {
      const { holds, versions, raiseAll } = await holdFive(strategy);
      const raises = [...raiseAll(), ...holds.map(({ claim, floor }) => claim.raise!(floor + 100n))];
      expect(await Promise.all(raises)).not.toContain(false);
      await Promise.all(raiseAll());
      expect(await versions()).toEqual(holds.map(({ floor }) => floor + 100n));
    });

    test("a locked row delays only its own key", async () => {
      const { table, holds, versions, raiseAll } = await holdFive(strategy);
      const raises = await application(database.url).transaction(async (trx) => {
        await trx(table).whereLike("key", "4%").forUpdate();
        const pending = raiseAll();
        await Promise.all(pending.slice(0, 4));
        return pending;
      });
      expect(await Promise.all(raises)).not.toContain(false);
      expect(await versions()).toEqual(holds.map(({ floor }) => floor));
    });
  });

  test("a lease that has expired or has another holder is not raised", async () => {
    const { table, holds, versions, raiseAll } = await holdFive("version");
    await database.query(`UPDATE ${table} SET expires = 1 WHERE key LIKE '3%'`);
    await database.query(`UPDATE ${table} SET claim = 'other' WHERE key LIKE '4%'`);
    expect(await Promise.all(raiseAll())).toEqual([true, true, true, false, false]);
    expect(await versions()).toEqual(holds.map(({ floor, token }, index) => (index < 3 ? floor : token)));
  });
});
