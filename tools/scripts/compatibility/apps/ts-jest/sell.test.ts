import { createLocks, isLockError } from "@dlock/core";
import { redisProvider } from "@dlock/redis";

test("sells one unit under a lock, with a URL and with a provider", async () => {
  const url = process.env.REDIS_URL ?? "";
  const provider = redisProvider({ url });
  for (const where of [url, provider]) {
    const locks = await createLocks(where);
    expect(await locks.withLock("stock:42", () => "sold")).toBe("sold");
    const other = await createLocks(url);
    await other.withLock("stock:43", { limit: 2 }, () => {});
    const error = await locks.withLock("stock:42", () => locks.acquire("stock:42")).catch((reason: unknown) => reason);
    expect(isLockError(error)).toBe(true);
    await Promise.all([locks.close(), other.close()]);
  }
  await provider.close();
});
