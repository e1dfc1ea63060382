import { createLocks, type Lock } from "@dlock/core";
import { isSelected, startReplicatedMariadb, startReplicatedPostgres } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";

/** Longer than a failover takes, even on a busy machine. */
const timeoutMs = 60_000;

const replicated = [
  { name: "postgres", start: startReplicatedPostgres },
  { name: "mariadb", start: startReplicatedMariadb },
] as const;

test.each(replicated.filter(({ name }) => isSelected(name)))(
  "each failover of $name keeps the locks that the replica has, and loses the later ones",
  async ({ start }) => {
    const pair = await start();
    onTestFinished(() => pair.stop());
    const open = async () => {
      const locks = await createLocks(`${pair.url}?table=leases`, { ttl: 600_000, backendTimeout: timeoutMs });
      onTestFinished(() => locks.close({ grace: 0, timeout: 500 }));
      return locks;
    };
    const [holder, rival] = [await open(), await open()];

    for (const round of [1, 2]) {
      const kept = await holder.acquire(`kept:${round}`);
      // The replica has no table until the first lock has reached it.
      const isReplicated = () =>
        pair.replica.query(`SELECT 1 FROM leases WHERE version = ${kept.fencingToken}`).then(
          (rows) => rows.length > 0,
          () => false,
        );
      await until(isReplicated, timeoutMs);
      let forgotten!: Lock;
      await pair.failOver(async () => {
        forgotten = await holder.acquire(`forgotten:${round}`);
      });

      expect(await rival.tryAcquire(kept.key)).toBeUndefined();
      const successor = await rival.tryAcquire(forgotten.key);
      expect(successor?.fencingToken).toBeGreaterThan(forgotten.fencingToken);
      await expect(forgotten.extend()).rejects.toMatchObject({ code: "LOCK_LOST" });
      await kept.extend();

      await Promise.all([kept.release(), successor?.release()]);
      await pair.replaceReplica();
    }
  },
  300_000,
);
