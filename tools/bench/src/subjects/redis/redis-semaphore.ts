import { Mutex, RedlockMutex } from "redis-semaphore";
import type { OpenLocker } from "../locker.js";
import { connectAll } from "./connect.js";

const options = { lockTimeout: 30_000, acquireTimeout: Number.POSITIVE_INFINITY };

/** The mutex of redis-semaphore with its defaults, except that it waits without a timeout. */
export const open: OpenLocker = (url) => {
  const clients = connectAll(url);
  const only = clients.length === 1 ? clients[0] : undefined;
  return {
    acquire: async (key) => {
      const mutex = only ? new Mutex(only, key, options) : new RedlockMutex(clients, key, options);
      await mutex.acquire();
      return () => mutex.release();
    },
    close: () => Promise.all(clients.map((redis) => redis.quit())),
  };
};
