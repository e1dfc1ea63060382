import { deadlineIn, requestFor } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ServerDatabase } from "../../src/client/database/server-database.js";
import { sqlProvider } from "../../src/index.js";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("raising many tokens at once on $name", ({ database }) => {
  async function holdKeys(strategy: "version" | "advisory", count = 5) {
    const table = newTable();
    // The provider comes from the source, so that a spy sees its statements.
    const provider = sqlProvider({ url: database.url }, { table, strategy });
    onTestFinished(() => provider.close());
    const holds = await Promise.all(
      Array.from({ length: count }, async (_, index) => {
        const key = `${index} "\\ ü ${table}`;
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
    test("the raises share statements, so that a migration's burst does not queue for connections", async () => {
      const { raiseAll } = await holdKeys(strategy, 100);
      const query = vi.spyOn(ServerDatabase.prototype, "query");
      onTestFinished(() => query.mockRestore());
      expect(await Promise.all(raiseAll())).not.toContain(false);
      // Only raises with similar deadlines share a statement, so the number depends on the speed of the machine.
      expect(query.mock.calls.length).toBeGreaterThan(0);
      expect(query.mock.calls.length).toBeLessThan(50);
    });

    test("each key gets its highest floor", async () => {
      const { holds, versions, raiseAll } = await holdKeys(strategy);
      const raises = [...raiseAll(), ...holds.map(({ claim, floor }) => claim.raise!(floor + 100n))];
      expect(await Promise.all(raises)).not.toContain(false);
      await Promise.all(raiseAll());
      expect(await versions()).toEqual(holds.map(({ floor }) => floor + 100n));
    });

    test("a locked row delays only its own key", async () => {
      const { table, holds, versions, raiseAll } = await holdKeys(strategy);
      await application(database.url).transaction(async (trx) => {
        await trx(table).whereLike("key", "4%").forUpdate();
        const raises = raiseAll();
        const onRaised = vi.fn();
        // On a slow machine, this raise may time out before the transaction ends.
        raises.pop()!.then(onRaised, () => {});
        await Promise.all(raises);
        expect(await versions()).toEqual(holds.map(({ floor, token }, index) => (index < 4 ? floor : token)));
        expect(onRaised).not.toHaveBeenCalled();
      });
    });
  });

  test("a lease that has expired or has another holder is not raised", async () => {
    const { table, holds, versions, raiseAll } = await holdKeys("version");
    await database.query(`UPDATE ${table} SET expires = 1 WHERE key LIKE '3%'`);
    await database.query(`UPDATE ${table} SET claim = 'other' WHERE key LIKE '4%'`);
    expect(await Promise.all(raiseAll())).toEqual([true, true, true, false, false]);
    expect(await versions()).toEqual(holds.map(({ floor, token }, index) => (index < 3 ? floor : token)));
  });
});
