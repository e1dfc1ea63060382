import { createLocks } from "@dlock/core";
import { withPermits } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { countRoundTrips } from "../helpers/round-trips.js";
import { newTable, openServers, provide } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))(
  "a whole call on $name",
  ({ name, postgres, database }) => {
    const count = (work: () => Promise<unknown>) => countRoundTrips(database.url, work, { skipsPrepare: true });

    async function open() {
      const provider = provide(database.url, { table: newTable(), connections: 1 });
      await provider.createSchema();
      const locks = await createLocks(provider, { ttl: 600_000 });
      await locks.withLock("first", () => {});
      return locks;
    }

    test.each([
      [{}, [2, 2], [2, 2]],
      [{ mode: "shared" }, [4, 3], [6, 5]],
      [{ limit: 10 }, [4, 3], [6, 5]],
    ] as const)("with %o has its round trips for a new key and a known one", async (options, onPostgres, onMysql) => {
      await using locks = await open();
      const call = () => locks.withLock("k", options, () => {});
      expect([await count(call), await count(call)]).toEqual(postgres ? onPostgres : onMysql);
    });

    test("acquires its permits together", async () => {
      await using locks = await open();
      const call = () => withPermits(locks, "k", { limit: 10, permits: 5 }, () => {});
      // MySQL changes only one of the batch's rows in each join.
      const counts = { postgres: [7, 6], mariadb: [11, 10], mysql: [15, 14] }[name];
      expect([await count(call), await count(call)]).toEqual(counts);
    });
  },
);
