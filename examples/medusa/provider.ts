import { createLocks, isLockError, type Locks } from "@dlock/core";
import { acquireById, extendById, inspectById, releaseById } from "@dlock/core/recipes";
import { asValue } from "@medusajs/framework/awilix";
import type { ILockingProvider, ProviderLoaderOptions } from "@medusajs/framework/types";
import { MedusaError, ModuleProvider, Modules } from "@medusajs/framework/utils";
import { setTimeout as sleep } from "node:timers/promises";

type Keys = string | string[];
interface Owner {
  readonly ownerId?: string | null;
}

/** All callers without an `ownerId` share this id, so that any of them can release the lock. */
const anonymous = "*";
/** Every lease in dlock expires, so a lock without `expire` gets the longest ttl, about 24 days. */
const maxTtlMs = 2 ** 31 - 1;
const pollIntervalMs = 100;

/** Medusa's durations are in seconds. */
function toMs(seconds: number): number {
  return Math.ceil(Math.max(seconds, 1) * 1_000);
}

function conflict(key: string | undefined): MedusaError {
  return new MedusaError(MedusaError.Types.CONFLICT, `Failed to acquire lock for key "${key}"`);
}

function throwAsMedusaError(error: unknown): never {
  throw isLockError(error) && error.code === "LOCK_TIMEOUT" ? conflict(error.key) : error;
}

class DlockProvider implements ILockingProvider {
  static identifier = "dlock";
  readonly #locks: Locks;

  constructor({ locks }: { readonly locks: Locks }) {
    this.#locks = locks;
  }

  /** The job runs in this process, so it gets ordinary locks, with renewal and a loss signal. */
  async execute<Result>(
    keys: Keys,
    job: (signal: AbortSignal) => Promise<Result>,
    args?: { timeout?: number; expire?: number },
  ): Promise<Result> {
    const locks = this.#locks;
    const options = { waitTimeout: toMs(args?.timeout ?? 5), ttl: toMs(args?.expire ?? 60) };
    await using set = await locks.acquireAll([keys].flat(), options).catch(throwAsMedusaError);
    const result = await job(set.signal);
    set.throwIfLost();
    return result;
  }

  async acquire(keys: Keys, args?: Owner & { expire?: number; awaitQueue?: boolean }): Promise<void> {
    const locks = this.#locks;
    const id = args?.ownerId ?? anonymous;
    const options = { ttl: args?.expire ? toMs(args.expire) : maxTtlMs, waitTimeout: args?.awaitQueue ? Infinity : 0 };
    const newKeys: string[] = [];
    try {
      // A fixed order prevents deadlocks between callers that wait.
      for (const key of [...new Set([keys].flat())].sort()) {
        const { isNew } =
          id === anonymous ? await acquireAnonymously(locks, key, options) : await acquireById(locks, key, id, options);
        if (isNew) newKeys.push(key);
      }
    } catch (error) {
      await this.release(newKeys, args);
      throwAsMedusaError(error);
    }
  }

  async release(keys: Keys, args?: Owner): Promise<boolean> {
    const locks = this.#locks;
    const results = await Promise.all([keys].flat().map((key) => releaseById(locks, key, args?.ownerId ?? anonymous)));
    return results.every(Boolean);
  }

  async releaseAll(args?: Owner): Promise<void> {
    const locks = this.#locks;
    for await (const { key, relativeKey = key } of locks.list()) await this.release(relativeKey, args);
  }
}

/** Anonymous callers must exclude each other despite their common id, and must not keep extending each other's lock. */
async function acquireAnonymously(
  locks: Locks,
  key: string,
  { ttl, waitTimeout }: { ttl: number; waitTimeout: number },
): Promise<{ isNew: true }> {
  for (;;) {
    if (!(await inspectById(locks, key, anonymous))) {
      // The first ttl is short, because it extends the lock of another anonymous caller that was faster.
      const { isNew } = await acquireById(locks, key, anonymous, { ttl: Math.min(ttl, 10_000), waitTimeout });
      if (isNew && (await extendById(locks, key, anonymous, { ttl }))) return { isNew };
    }
    if (waitTimeout === 0) throw conflict(key);
    await sleep(pollIntervalMs);
  }
}

async function openLocks({ container, options }: ProviderLoaderOptions): Promise<void> {
  const locks = await createLocks(options?.["url"] as string, { prefix: "medusa:", uses: ["tickets"] });
  container.register({ locks: asValue(locks) });
}

export default ModuleProvider(Modules.LOCKING, { services: [DlockProvider], loaders: [openLocks] });
