import { createLocks } from "@dlock/core";
import { isSelected, openRedis, openZooKeeper, released } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { sqlite, stopAfterTest } from "./dlock.js";

const targets = [
  ["sqlite", async () => sqlite()],
  ["redis", async () => (await stopAfterTest(openRedis())).url],
  ["zookeeper", async () => `${(await stopAfterTest(openZooKeeper())).url}/released`],
] as const;
const old = released();

test.runIf(old).each(targets.filter(([name]) => name === "sqlite" || isSelected(name)))(
  "on %s, a holder of the latest release loses its lock by force, and the result reports whether it was notified",
  async (name, open) => {
    const url = await open();
    await using operator = await createLocks(url);
    await using locks = await (old!("@dlock/core") as { createLocks: typeof createLocks }).createLocks(url);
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
  },
);
