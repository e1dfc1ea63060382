import type { AcquireOptions } from "@dlock/core";
import type { OpenLocker } from "./locker.js";
import type { Subject } from "./subject.js";

/** Returns dlock as a subject. `query` is appended to the server's URL. */
export function dlock(query = "", name = "dlock"): Subject {
  return { name, kind: "dlock", load: (core) => loadDlock(query, {}, core) };
}

/** Returns dlock with up to `local` hand-offs in a row. */
export function dlockWithHandoff(local: number, query = ""): Subject {
  const handoff = { local };
  return { name: `dlock, handoff ${local}`, kind: "dlock", load: (core) => loadDlock(query, { handoff }, core) };
}

async function loadDlock(query: string, options: AcquireOptions, core = "@dlock/core"): Promise<OpenLocker> {
  const { createLocks } = (await import(core)) as typeof import("@dlock/core");
  return async (url) => {
    const locks = await createLocks(url + query);
    return {
      acquire: async (key, shared) => {
        const lock = await locks.acquire(key, shared ? { mode: "shared" } : options);
        return () => lock.release();
      },
      acquireAll: async (keys) => {
        const set = await locks.acquireAll(keys, options);
        return () => set.release();
      },
      close: () => locks.close(),
    };
  };
}
