import { createLocks } from "@dlock/core";
import { migrate } from "@dlock/core/combinators";
import { once } from "@dlock/core/recipes";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newKey, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database }) => {
  describe.each(["advisory", "for-update"] as const)("a migration from version to %s", (strategy) => {
    async function setUp() {
      const from = openProvider(database.url, { table: newTable() });
      const to = openProvider(database.url, { table: newTable(), strategy });
      const locks = await createLocks(migrate({ from, to, names: { from: "leases", to: "connections" } }));
      onTestFinished(() => locks.close());
      return { from, locks, key: newKey() };
    }

    test("fails extend() once the lease is gone", async () => {
      const { from, locks, key } = await setUp();
      const lock = await locks.acquire(key, { ttl: 120_000 });
      await lock.extend();
      await from.forceRelease?.(key);
      await expect(lock.extend()).rejects.toMatchObject({ code: "LOCK_LOST" });
    });

    test("runs and skips a job without a failed call", async () => {
      const { locks, key } = await setUp();
      const abandoned: unknown[] = [];
      locks.on("abandoned", ({ reason }) => abandoned.push(reason));
      expect(await once(locks, key, { every: 600_000 }, () => "ran")).toEqual({ result: "ran" });
      expect(await once(locks, key, { every: 600_000 }, () => "again")).toBeUndefined();
      expect(abandoned).toEqual([]);
    });
  });
});
