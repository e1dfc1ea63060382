// Sells one unit under a lock: `node redis.mjs redis://localhost`.
import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis/ioredis";

async function main(url) {
  // The provider is imported explicitly, because a bundler cannot see which adapter a URL would load at run time.
  const provider = redisProvider({ url });
  const locks = await createLocks(provider);
  console.log(await locks.withLock("stock:42", () => "sold"));
  await locks.close();
  await provider.close();
}

main(process.argv[2]).catch((error) => {
  console.error(error);
  process.exitCode = 1;
});
