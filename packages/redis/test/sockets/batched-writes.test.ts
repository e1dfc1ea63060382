import { startRedis } from "@dlock/testbed";
import { name, soon, win } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

const reads = async () => Number((await redis.info("stats"))["total_reads_processed"]);

test("requests of the same tick are written in small batches", async () => {
  const { claim } = open(redis.url);
  await win(claim(name()));
  const claims = Array.from({ length: 64 }, () => claim(name()));
  const before = await reads();
  const tokens = await Promise.all(claims.map((one) => one.tryAcquire(soon())));
  const after = await reads();
  expect(tokens.every((token) => typeof token === "bigint")).toBe(true);
  // The first one goes alone. One more reads the question itself.
  expect(after - before).toBeLessThanOrEqual(64 / 8 + 2);
});
