import { redisProvider } from "@dlock/redis";
import { modelCheck, startRedis } from "@dlock/testbed";
import { afterAll, expect, test } from "vitest";

const redis = await startRedis();
afterAll(() => redis.stop());

test("readers, writers and permits match the model under random schedules", async () => {
  const providers = [redisProvider({ url: redis.url }), redisProvider({ url: redis.url })] as const;
  await modelCheck({ providers });
  await Promise.all(providers.map((provider) => provider.close()));
  expect((await redis.client.keys("*")).every((key) => key.endsWith(":fence"))).toBe(true);
});
