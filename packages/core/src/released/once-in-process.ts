import type { Lock } from "../api/lock.js";
import type { Locks } from "../api/locks.js";
import type { TryOptions } from "../api/options.js";
import { ScopedLocks } from "../client/scoped-locks.js";
import { hasCode } from "../errors/errors.js";

/** The locks whose listeners were told. */
const told = new WeakSet<Locks>();

/** True for the refusal of a backend that ends every hold with its process. */
export function endsWithProcess(error: unknown): boolean {
  return hasCode(error, "LOCK_CONFIG") && error.field === "alive";
}

/**
 * Does what `tryWithLock` does for `once`, on a backend that ends every hold with its process: settles as `run` does, and this process keeps the
 * lock until the promise resolves that `run` gave to `keep`.
 */
export function tryInProcess<Result>(
  locks: Locks,
  key: string,
  options: TryOptions,
  run: (lock: Lock, keep: (over: Promise<void>) => void) => Promise<Result>,
): Promise<{ readonly result: Result } | undefined> {
  if (!told.has(locks)) {
    const message = `once() keeps "${key}" only as long as this process runs; a backend with leases keeps it without: Redis, or SQL with the strategy "version"`;
    ScopedLocks.warn(locks, { code: "ONCE_IN_PROCESS", message, key });
    told.add(locks);
  }
  return new Promise((resolve, reject) => {
    const section = locks.tryWithLock(key, options, async (lock) => {
      let kept: Promise<void> | undefined;
      try {
        const result = await run(lock, (over) => {
          kept = over;
        });
        // If the lock was lost, the section rejects with that.
        if (!lock.signal.aborted) resolve({ result });
        return result;
      } catch (error) {
        return reject(error as Error);
      } finally {
        await kept;
      }
    });
    section.then((ran) => ran ?? resolve(undefined), reject);
  });
}
