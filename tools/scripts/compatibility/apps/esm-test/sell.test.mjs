// Jest and Vitest both run this test.
import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";

test("sells one unit under a lock, with a URL and with a provider", async () => {
  const url = process.env.REDIS_URL;
  const provider = redisProvider({ url });
  for (const where of [url, provider]) {
    const locks = await createLocks(where);
    expect(await locks.withLock("stock:42", () => "sold")).toBe("sold");
    await locks.close();
  }
  await provider.close();
});
