import { Mutex } from "async-mutex";
import type { OpenLocker } from "../locker.js";

/** One mutex per key, as an application would keep them. */
const mutexes = new Map<string, Mutex>();

/** async-mutex with its defaults. */
export const open: OpenLocker = () => ({
  acquire: (key) => {
    let mutex = mutexes.get(key);
    if (mutex === undefined) mutexes.set(key, (mutex = new Mutex()));
    return mutex.acquire();
  },
  close: async () => {},
});
