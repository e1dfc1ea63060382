import { setTimeout } from "node:timers/promises";
import { createLocks, type Locks } from "@dlock/core";
import { migrate } from "@dlock/core/combinators";
import { redisProvider } from "@dlock/redis";
import { isSelected, startRedis, startZooKeeper } from "@dlock/testbed";
import { acquireClaim, requestFor } from "@dlock/testbed/kit";
import { zookeeperProvider } from "@dlock/zookeeper";
import { expect, onTestFinished, test } from "vitest";

test.runIf(isSelected("redis") && isSelected("zookeeper")).each([{ limit: 3 }, { mode: "shared" }] as const)(
  "while a fleet starts to move from Redis to ZooKeeper, no two holds with %o get the same token",
  async (options) => {
    const [redis, zookeeper] = await Promise.all([startRedis(), startZooKeeper()]);
    onTestFinished(async () => void (await Promise.all([redis.stop(), zookeeper.stop()])));
    const start = async (isMoving: boolean): Promise<Locks> => {
      const [from, to] = [redisProvider({ url: redis.url }), zookeeperProvider({ url: zookeeper.url })];
      const names = { from: "redis", to: "zookeeper" };
      const locks = await createLocks(isMoving ? migrate({ from, to, names }) : from, {
        backendTimeout: 60_000,
        on: { warning() {} },
      });
      onTestFinished(async () => {
        await locks.close();
        await Promise.all([from.close(), to.close()]);
      });
      return locks;
    };
    const key = crypto.randomUUID();
    // A busy key gets ahead of the clock by itself. Before that, two tokens can still be equal by coincidence.
    const direct = redisProvider({ url: redis.url });
    const claim = direct.claim(requestFor(key));
    await claim.raise?.((await acquireClaim(claim)) + 600_000_000n);
    await claim.release();
    await direct.close();
    const seen = new Set<bigint>();
    const duplicates: bigint[] = [];
    const work = async (locks: Locks): Promise<void> => {
      for (let count = 0; count < 200; count++) {
        await locks.withLock(key, options, async ({ fencingToken }) => {
          if (seen.has(fencingToken)) duplicates.push(fencingToken);
          seen.add(fencingToken);
          await setTimeout(count % 10);
        });
      }
    };

    const fleet = await Promise.all([false, false, true, true].map(start));
    await Promise.all(fleet.map(work));
    expect(duplicates).toEqual([]);
  },
);
