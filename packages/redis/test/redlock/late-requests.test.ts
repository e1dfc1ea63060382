import Redlock from "@dlock/redis/redlock";
import Redlock4 from "@dlock/redis/redlock4";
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

test("an unanswered shortening lowers the expiration", async () => {
  const { client, redlock, key } = setUp();
  const lock = await redlock.acquire([key], 10 * minute);
  vi.spyOn(client, "evalsha").mockRejectedValue(new Error("Command timed out"));
  const { expiration } = lock;
  await expect(lock.extend(20 * minute)).rejects.toThrow("quorum");
  expect(lock.expiration).toBe(expiration);
  await expect(lock.extend(minute)).rejects.toThrow("quorum");
  expect(lock.expiration).toBeLessThan(Date.now() + minute);
});

test.each([4, 5])(
  "redlock %i: a late extension keeps a longer one, and a shorter duration still shortens",
  async (version) => {
    const { client, redlock, key } = setUp();
    const acquiring = version === 4 ? new Redlock4([client]).lock(key, minute) : redlock.acquire([key], minute);
    // The first extension loads the script.
    const lock = await (await acquiring).extend(minute);
    const evalsha = vi.spyOn(client, "evalsha");
    const extended = await lock.extend(minute);
    const request = evalsha.mock.calls.flat(2).filter((argument) => typeof argument !== "function") as string[];
    const longer = await extended.extend(10 * minute);

    expect(await client.call("evalsha", request)).toBe(1);
    expect(await client.pttl(key)).toBeGreaterThan(9 * minute);
    await longer.extend(minute);
    expect(await client.pttl(key)).toBeLessThanOrEqual(minute);
  },
);
