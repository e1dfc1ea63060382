import { Redis } from "ioredis";
import { createLock, IoredisAdapter } from "redlock-universal";
import type { OpenLocker } from "../locker.js";

/** redlock-universal with its defaults, except that it waits without a timeout. */
export const open: OpenLocker = (url) => {
  const redis = new Redis(url);
  const adapter = new IoredisAdapter(redis);
  return {
    acquire: async (key) => {
      const lock = createLock({ adapter, key, ttl: 30_000, retryAttempts: Number.MAX_SAFE_INTEGER });
      const handle = await lock.acquire();
      return () => lock.release(handle);
    },
    close: () => redis.quit(),
  };
};
