import { randomUUID } from "node:crypto";
import { Redis } from "ioredis";
import { type OpenLocker, takenError } from "../locker.js";

const removeOwn = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

/** Acquires with `SET NX PX` and releases with a compare-and-delete script, using the driver's defaults. */
export const open: OpenLocker = (url) => {
  const redis = new Redis(url, { scripts: { removeOwn: { lua: removeOwn, numberOfKeys: 1 } } }) as Redis & {
    removeOwn(key: string, token: string): Promise<number>;
  };
  return {
    acquire: async (key) => {
      const token = randomUUID();
      if ((await redis.set(key, token, "PX", 30_000, "NX")) === null) throw takenError(key);
      return () => redis.removeOwn(key, token);
    },
    close: () => redis.quit(),
  };
};
