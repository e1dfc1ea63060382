import { Redis } from "ioredis";
import Redlock from "redlock-4";
import type { OpenLocker } from "../locker.js";

/** redlock 4 with its defaults, except that it waits without a timeout. */
export const open: OpenLocker = (url) => {
  const redis = new Redis(url);
  const redlock = new Redlock([redis], { retryCount: -1 });
  return {
    acquire: async (key) => {
      const lock = await redlock.lock(key, 30_000);
      return () => lock.unlock();
    },
    close: () => redis.quit(),
  };
};
