import Redlock from "redlock-5";
import type { OpenLocker } from "../locker.js";
import { connectAll } from "./connect.js";

/** redlock 5 with its defaults, except that it waits without a timeout. */
export const open: OpenLocker = (url) => {
  const clients = connectAll(url);
  const redlock = new Redlock(clients, { retryCount: -1 });
  return {
    acquire: async (key) => {
      const lock = await redlock.acquire([key], 30_000);
      return () => lock.release();
    },
    close: () => Promise.all(clients.map((redis) => redis.quit())),
  };
};
