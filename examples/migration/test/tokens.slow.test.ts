import { setTimeout } from "node:timers/promises";
import { createLocks, type Locks } from "@dlock/core";
import { migrate } from "@dlock/core/combinators";
import { redisProvider } from "@dlock/redis";
import { isSelected, startRedis, startZooKeeper } from "@dlock/testbed";
import { zookeeperProvider } from "@dlock/zookeeper";
import { expect, onTestFinished, test } from "vitest";

test.runIf(isSelected("redis") && isSelected("zookeeper")).each([{ limit: 3 }, { mode: "shared" }] as const)(
  "while a fleet starts to move from Redis to ZooKeeper, no two holders with %o have the same token",
  async (options) => {
    const [redis, zookeeper] = await Promise.all([startRedis(), startZooKeeper()]);
    onTestFinished(async () => void (await Promise.all([redis.stop(), zookeeper.stop()])));
    const start = async (isMoving: boolean): Promise<Locks> => {
      const [from, to] = [redisProvider({ url: redis.url }), zookeeperProvider({ url: zookeeper.url })];
      const names = { from: "redis", to: "zookeeper" };
      const locks = await createLocks(isMoving ? migrate({ from, to, names }) : from, { on: { warning() {} } });
      onTestFinished(async () => {
        await locks.close();
        await Promise.all([from.close(), to.close()]);
      });
      return locks;
    };
    const key = crypto.randomUUID();
    const held = new Set<bigint>();
    const duplicates: bigint[] = [];
    const work = async (locks: Locks): Promise<void> => {
      for (let count = 0; count < 200; count++) {
        await locks.withLock(key, options, async ({ fencingToken }) => {
          if (held.has(fencingToken)) duplicates.push(fencingToken);
          held.add(fencingToken);
          await setTimeout(count % 10);
          held.delete(fencingToken);
        });
      }
    };

    const fleet = await Promise.all([false, false, true, true].map(start));
    await Promise.all(fleet.map(work));
    expect(duplicates).toEqual([]);
  },
);
