import { createLocks } from "@dlock/core";
import { describe, expect, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database: { url }, postgres }) => {
  test.each(["version", "for-update", "advisory"] as const)(
    "with %s, a forced release that misses a hold because of a hand-off is not certain",
    async (strategy) => {
      await using locks = await createLocks(openProvider({ url }, { strategy, table: newTable() }));
      const options = { handoff: { local: 5 } };
      const first = await locks.acquire("k", options);
      const waiting = locks.acquire("k", options);
      await first.extend();
      await first.release();
      const second = await waiting;
      const { fencingToken } = second;
      expect(fencingToken).toBe(first.fencingToken + 1n);
      expect(await locks.forceRelease("k", { fencingToken })).toEqual({ ended: [], certain: false });

      await second.release();
      await locks.acquire("k");
      expect(await locks.forceRelease("k", { fencingToken })).toEqual({ ended: [], certain: true });
    },
  );

  test.each(postgres ? (["version", "advisory"] as const) : (["version"] as const))(
    "with %s, it is not certain either after a downgrade, beside another reader",
    async (strategy) => {
      await using locks = await createLocks(openProvider({ url }, { strategy, table: newTable() }));
      const options = { handoff: { local: 5 } };
      const first = await locks.acquire("k", options);
      const waiting = locks.acquire("k", options);
      await first.extend();
      await first.release();
      const downgraded = await waiting;
      await downgraded.downgrade();
      await locks.acquire("k", { mode: "shared" });
      const { fencingToken } = downgraded;
      expect(await locks.forceRelease("k", { fencingToken })).toEqual({ ended: [], certain: false });
    },
  );
});
