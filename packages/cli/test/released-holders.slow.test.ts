import { createLocks } from "@dlock/core";
import { isSelected, openRedis, openZooKeeper, released, releases } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { sqlite, stopAfterTest } from "./dlock.js";

const targets = [
  ["sqlite", async () => sqlite()],
  ["redis", async () => (await stopAfterTest(openRedis())).url],
  ["zookeeper", async () => `${(await stopAfterTest(openZooKeeper())).url}/released`],
] as const;
const earlier = releases.flatMap((release) => released(release) ?? []);

test.runIf(earlier.length > 0).each(targets.filter(([name]) => name === "sqlite" || isSelected(name)))(
  "on %s, a holder of an earlier release loses its lock by force, and the result reports whether it was notified",
  async (name, open) => {
    const server = await open();
    for (const old of earlier) {
      // The two releases cannot share a table of holders.
      const url = name === "sqlite" ? sqlite() : server;
      await using operator = await createLocks(url);
      await using locks = await (old("@dlock/core") as { createLocks: typeof createLocks }).createLocks(url);
      for (const mode of ["exclusive", "shared"] as const) {
        const lock = await locks.acquire(mode, { mode });
        const forced = operator.forceRelease(mode, { fencingToken: lock.fencingToken, grace: 300 });
        // Renewing a revoked hold does no harm, whether it succeeds or not.
        await lock.extend().catch(() => {});
        expect(await forced).toMatchObject({ ended: [{ mode }], ...(name !== "sqlite" && { certain: false }) });
        await until(() =>
          lock.extend().then(
            () => false,
            () => true,
          ),
        );
        expect(await (await operator.acquire(mode)).release()).toBe(true);
      }
    }
  },
);
