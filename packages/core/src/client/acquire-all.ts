import type { LockSet } from "../api/lock-set.js";
import type { AcquireOptions } from "../api/options.js";
import { awaitConfirmation } from "../claims/await-confirmation.js";
import { checkCount, checkDuration } from "../contract/check.js";
import { LockConfigError, LockTimeoutError } from "../errors/errors.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { LockSetHandle, releaseAll } from "../holds/lock-set-handle.js";
import { monotonicNow } from "../time/clock.js";

const mostKeys = 100_000;
/** ms between two looks at the locks that a call has, for each of them. A look at all after each key would cost more than the keys. */
const pausePerLock = 0.01;

/** `held`: the locks that cannot end before this call does. */
type Acquire = (key: string, options: AcquireOptions, held: readonly LockHandle[]) => Promise<LockHandle>;

/**
 * Takes the locks of all keys or none. Takes them one after the other in the order of the keys, so that two calls never
 * wait for each other. Renews those that it has meanwhile. Starts again when it loses one, unless `maxHold` was too short for
 * all. `check` throws for keys that cannot be held together.
 */
export async function acquireAll(
  keys: readonly string[],
  acquire: Acquire,
  options: AcquireOptions,
  check: (keys: readonly string[]) => void,
): Promise<LockSet> {
  const { waitTimeout = Number.POSITIVE_INFINITY, maxHold = Number.POSITIVE_INFINITY, autoRenew = true } = options;
  const deadline = monotonicNow() + checkDuration("waitTimeout", waitTimeout, 0);
  const held: LockHandle[] = [];
  const sorted = inOrder(keys);
  check(sorted);
  let nextLook = 0;
  try {
    while (held.length < sorted.length) {
      const key = sorted[held.length] as string; // there is one: see the condition
      const left = waitTimeout === 0 ? 0 : Math.max(deadline - monotonicNow(), 1);
      const newest = await taken(key, { ...options, waitTimeout: left });
      held.push(newest);
      if (held.length < sorted.length && monotonicNow() < nextLook) continue;
      nextLook = monotonicNow() + Math.min(held.length * pausePerLock, newest.ttl / 10);
      // Otherwise many keys could take longer than the first of them last, each time anew.
      if (!autoRenew) await Promise.all(held.filter((lock) => isLost(lock, lock.ttl / 2)).map(extended));
      const lost = held.find((lock) => isLost(lock));
      if (lost && lost.hold.heldFor >= maxHold) lost.throwIfLost();
      if (lost) await releaseAll(held.splice(0));
    }
    return new LockSetHandle(held);
  } catch (error) {
    await awaitConfirmation(releaseAll(held));
    throw error;
  }

  async function taken(key: string, keyOptions: AcquireOptions): Promise<LockHandle> {
    try {
      return await acquire(key, keyOptions, held);
    } catch (error) {
      // The error has the time of the whole call, not the rest that was left for this key.
      throw error instanceof LockTimeoutError
        ? new LockTimeoutError(error.key ?? key, waitTimeout, error.cause, error.holder)
        : error;
    }
  }
}

/** Returns each key once. Sorts by code units: that order is the same in every process, whatever its language. */
function inOrder(keys: unknown): readonly string[] {
  if (Array.isArray(keys)) checkCount("keys", keys.length, mostKeys);
  if (Array.isArray(keys) && keys.every((key) => typeof key === "string")) {
    return [...new Set(keys as string[])].toSorted((one, other) => (one < other ? -1 : 1));
  }
  throw new LockConfigError("keys", keys, "an array of keys");
}

/** Returns true unless the lock is certain for `marginMs` more. */
function isLost(lock: LockHandle, marginMs = 0): boolean {
  try {
    lock.throwIfLost(marginMs);
    return false;
  } catch {
    return true;
  }
}

/** Resolves also when it fails: then the lock ends, which is seen later. */
async function extended(lock: LockHandle): Promise<void> {
  await lock.extend().catch(() => {});
}
