import Redlock from "@dlock/redis/redlock";
import { openRedis } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { Redis } from "ioredis";
import { expect, onTestFinished, test, vi } from "vitest";

const redis = await openRedis();
const minute = 60_000;

function setUp() {
  const client = new Redis(redis.url);
  onTestFinished(() => client.disconnect());
  return { client, redlock: new Redlock([client], { retryCount: 0 }), key: name() };
}

test("a late copy of an attempt does not shorten the extended lock", async () => {
  const { client, redlock, key } = setUp();
  const lock = await redlock.acquire([key], minute);
  await lock.extend(10 * minute);
  expect(await client.eval(redlock.scripts.acquireScript.value, 1, key, lock.value, minute)).toBe(1);
  expect(await client.pttl(key)).toBeGreaterThan(9 * minute);
});

test.each(["acquire", "lock"] as const)("an unanswered shortening lowers the expiration after %s", async (method) => {
  const { client, redlock, key } = setUp();
  const lock = await redlock[method]([key], 10 * minute);
  vi.spyOn(client, "evalsha").mockRejectedValue(new Error("Command timed out"));
  const { expiration } = lock;
  await expect(lock.extend(20 * minute)).rejects.toThrow(/quorum|Exceeded/);
  expect(lock.expiration).toBe(expiration);
  await expect(lock.extend(minute)).rejects.toThrow(/quorum|Exceeded/);
  expect(lock.expiration).toBeLessThan(Date.now() + minute);
});
