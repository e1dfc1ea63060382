import { startRedis } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { createLocks } from "@dlock/core";
import { afterAll, expect, test } from "vitest";

const redis = await startRedis();
afterAll(() => redis.stop());

test("a reply larger than the read buffer arrives intact", async () => {
  await using locks = await createLocks(redis.url);
  const key = name();
  // Letters of three bytes, so that some are cut in two.
  const owners = Array.from({ length: 300 }, (_, n) => `${"€".repeat(60)}${n}`);
  await Promise.all(owners.map((owner) => locks.acquire(key, { mode: "shared", owner })));
  const { holders } = await locks.inspect(key);
  expect(holders.map(({ owner }) => owner).toSorted()).toEqual(owners.toSorted());
});
