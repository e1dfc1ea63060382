import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { isSelected, startRedis } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";
import type { RedisClaim } from "../../src/lock/redis-claim.js";

test.runIf(isSelected("redis"))(
  "the cooldown of a former waiter blocks its key, but keeps nothing in memory",
  async () => {
    const redis = await startRedis();
    onTestFinished(() => redis.stop());
    const provider = redisProvider({ url: redis.url });
    onTestFinished(() => provider.close());
    const references: WeakRef<object>[] = [];
    await using other = await createLocks(redis.url);
    await using locks = await createLocks({
      guarantees: provider.guarantees,
      claim(request) {
        const claim = provider.claim(request) as RedisClaim;
        if (request.key === "k") references.push(new WeakRef(claim), new WeakRef(claim.acquisition.queueEntry.wakeUp));
        return claim;
      },
    });
    // The connections refer to the claim that opened them, and to the latest one.
    for (const key of ["first", "k", "last"]) {
      const holder = await other.acquire(key);
      const cooled = locks.withLock(key, (lock) => lock.expireIn(3_600_000));
      await expect.poll(async () => (await other.inspect(key)).waiters).toHaveLength(1);
      await holder.release();
      expect(await cooled).toBe(true);
    }
    const findKept = () => {
      globalThis.gc?.();
      return references.map((reference) => reference.deref() !== undefined);
    };
    await expect.poll(findKept, { interval: 500 }).toEqual([false, false]);
    expect(await other.tryAcquire("k")).toBeUndefined();
  },
);
