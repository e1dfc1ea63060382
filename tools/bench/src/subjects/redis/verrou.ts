import { Verrou } from "@verrou/core";
import { redisStore } from "@verrou/core/drivers/redis";
import { Redis } from "ioredis";
import { type OpenLocker, takenError } from "../locker.js";

/** verrou with its defaults, which have no timeout. */
export const open: OpenLocker = (url) => {
  const redis = new Redis(url);
  const verrou = new Verrou({ default: "redis", stores: { redis: { driver: redisStore({ connection: redis }) } } });
  return {
    acquire: async (key) => {
      const lock = verrou.createLock(key, 30_000);
      if (!(await lock.acquire())) throw takenError(key);
      return () => lock.release();
    },
    close: () => redis.quit(),
  };
};
