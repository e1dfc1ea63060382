// Increments a counter under a lock, with a provider for each request as the manual advises.
import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis/ioredis";
import { sqlProvider } from "@dlock/sql/postgres";

const ttl = 4_000;
const providers = {
  "/redis": (env) => redisProvider({ url: env.REDIS_URL }),
  "/postgres": (env) => sqlProvider({ url: env.POSTGRES_URL }),
};
const counts = { "/redis": 0, "/postgres": 0 };

export default {
  async fetch(request, env) {
    const { pathname } = new URL(request.url);
    const provider = providers[pathname](env);
    const locks = await createLocks(provider, { ttl, waitTimeout: 60_000 });
    try {
      // workerd lacks `AsyncLocalStorage.enterWith`, which dlock calls at the start of a block.
      await using _permit = await locks.acquire("visitors", { limit: 20 });
      return await locks.withLock("counter", async ({ signal }) => {
        const before = counts[pathname];
        // The second holder needs renewals after the request of the first one has ended.
        await new Promise((resolve) => setTimeout(resolve, before === 1 ? ttl * 1.5 : 50));
        signal.throwIfAborted();
        counts[pathname] = before + 1;
        return new Response(String(before));
      });
    } finally {
      await locks.close();
      await provider.close();
    }
  },
};
