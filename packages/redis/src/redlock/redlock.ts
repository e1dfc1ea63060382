import { loadInstalledModule } from "../client/driver/driver-modules.js";
import { isCrossSlot } from "./cross-slot.js";
import { ExecutionError, LockError } from "./errors.js";
import { type Callback, Lock } from "./lock.js";
import { Redlock5 } from "./redlock-5.js";
import type { ScriptSettings } from "./scripts.js";
import type { Settings } from "./settings.js";
import type { ExecutionResult } from "./stats.js";

/**
 * A drop-in replacement for redlock 5 that also has the methods of redlock 4. It uses the same keys and values in
 * Redis, so it shares locks with processes that run either version.
 *
 * A lock that came from `lock` is extended and released as in redlock 4. Programs written for redlock 4 should import
 * `@dlock/redis/redlock4`, which reproduces all of its behavior.
 *
 * @example
 * ```ts
 * import Redlock from "@dlock/redis/redlock";
 * import { Redis } from "ioredis";
 *
 * const redlock = new Redlock([new Redis()]);
 * await redlock.using(["stock:42"], 5_000, async (signal) => {
 *   if (signal.aborted) throw signal.error;
 * });
 * ```
 */
export class Redlock extends Redlock5 {
  static readonly Lock: typeof Lock = Lock;
  static readonly LockError: typeof LockError = LockError;

  /**
   * Locks all resources for `duration` ms. Rejects with `ExecutionError` when the retries are exhausted. With a
   * callback, it behaves like `lock`.
   */
  override acquire(
    resources: string | string[],
    duration: number,
    settings?: Partial<Settings> | Callback<Lock>,
  ): Promise<Lock> {
    if (typeof settings === "function") return this.lock(resources, duration, settings);
    return super.acquire(resources, duration, settings);
  }

  /**
   * Releases the lock. Rejects with `ExecutionError` unless a majority of the servers still had it. For a lock that
   * came from `lock`, it makes one attempt and rejects with `LockError`.
   */
  override release(lock: Lock, settings?: Partial<Settings> | Callback<void>): Promise<ExecutionResult> {
    if (typeof settings === "function") return withCallback(this.#releaseOnce(lock), (error) => settings(error));
    return isOfVersion4(lock) ? this.#releaseOnce(lock) : super.release(lock, settings);
  }

  /**
   * Makes the lock last for `duration` ms from now. If the lock is lost, rejects with `ExecutionError`, or with
   * `LockError` for a lock that came from `lock`.
   */
  override extend(lock: Lock, duration: number, settings?: Partial<Settings> | Callback<Lock>): Promise<Lock> {
    const [overrides, callback] = typeof settings === "function" ? [undefined, settings] : [settings, undefined];
    const work = isOfVersion4(lock)
      ? this.#extendInPlace(lock, duration, overrides)
      : super.extend(lock, duration, overrides);
    return withCallback(work, callback);
  }

  /** Closes `locks` and the clients that were passed to the constructor. */
  override quit(callback?: Callback<void>): Promise<void> {
    return withCallback(super.quit(), callback);
  }

  /** From redlock 4. Like `acquire`, but rejects with `LockError`. */
  lock(resource: string | string[], ttl: number, callback?: Callback<Lock>): Promise<Lock> {
    return this.lockWithOptions(resource, ttl, {}, callback);
  }

  /** From redlock 4. Like `lock`, with settings for this call only. */
  lockWithOptions(
    resource: string | string[],
    ttl: number,
    options: Partial<Settings>,
    callback?: Callback<Lock>,
  ): Promise<Lock> {
    const work = super
      .acquire(resource, ttl, options)
      .then(
        ({ resources, value, attempts, expiration }) => new Lock(this, resources, value, attempts.length, expiration),
        this.#asLockError([resource].flat(), options),
      );
    return withCallback(work, callback);
  }

  /** From redlock 4. An alias of `lockWithOptions`. */
  acquireWithOptions(
    resource: string | string[],
    ttl: number,
    options: Partial<Settings>,
    callback?: Callback<Lock>,
  ): Promise<Lock> {
    return this.lockWithOptions(resource, ttl, options, callback);
  }

  /**
   * From redlock 4. Releases the lock in one attempt, and rejects with `LockError` unless a majority of the servers
   * still had it.
   */
  unlock(lock: Lock, callback?: Callback<void>): Promise<void> {
    return withCallback(
      this.#releaseOnce(lock).then(() => {}),
      callback,
    );
  }

  /** From redlock 4. Returns a disposer for `Bluebird.using`. Your application must have bluebird installed. */
  disposer(resource: string | string[], ttl: number, onError: (error: unknown) => void = () => {}): unknown {
    const bluebird = loadInstalledModule({ names: ["bluebird"], requiredExport: "using" }) as Bluebird | undefined;
    if (bluebird === undefined) {
      throw new Error("disposer() needs bluebird, whose using() takes it: npm install bluebird");
    }
    return bluebird.resolve(this.lock(resource, ttl)).disposer((lock) => lock.unlock().catch(onError));
  }

  async #releaseOnce(lock: Lock): Promise<ExecutionResult> {
    try {
      return await super.release(lock, { retryCount: 0 });
    } catch {
      throw new LockError(`Unable to fully release the lock on resource "${lock.resources.join()}".`);
    }
  }

  /** Resolves with the same object, as redlock 4 does. */
  async #extendInPlace(lock: Lock, ttl: number, options?: Partial<Settings>): Promise<Lock> {
    const { resources, value, expiration } = lock;
    if (expiration < Date.now()) {
      const message = `Cannot extend lock on resource "${resources.join()}" because the lock has already expired.`;
      throw new LockError(message, 0);
    }
    // Extend a copy, because redlock 5 invalidates the object that it extends.
    const copy = new Lock(this, resources, value, [], expiration);
    const extension = super.extend(copy, ttl, options);
    // A shorter ttl lowers the expiration as soon as it is sent.
    lock.expiration = copy.expiration;
    const extended = await extension.catch(this.#asLockError(resources, options));
    // Do not revive a lock that was released during the extension.
    if (lock.expiration !== 0) lock.expiration = extended.expiration;
    return lock;
  }

  /** Returns a rejection handler that converts a redlock 5 error to its redlock 4 equivalent. */
  #asLockError(resources: readonly string[], options?: Partial<Settings>): (error: unknown) => never {
    const retryCount = options?.retryCount ?? this.settings.retryCount;
    return (error) => {
      if (!(error instanceof ExecutionError)) throw error;
      if (isCrossSlot(error, resources)) throw new LockError(error.message, error.attempts.length);
      const message = `Exceeded ${retryCount} attempts to lock the resource "${resources.join()}".`;
      throw new LockError(message, error.attempts.length);
    };
  }
}

type LockInstance = Lock;
type LockErrorInstance = LockError;
type CallbackOf<Value> = Callback<Value>;

/** The types that redlock 4 programs use most, such as `Redlock.Lock`. */
export declare namespace Redlock {
  type Lock = LockInstance;
  type LockError = LockErrorInstance;
  type Options = Partial<Settings> & ScriptSettings;
  type Callback<Value> = CallbackOf<Value>;
}

declare module "./lock.js" {
  interface LockOwner extends Redlock {}
}

interface Bluebird {
  resolve<Value>(value: Promise<Value>): { disposer(dispose: (value: Value) => unknown): unknown };
}

function isOfVersion4({ attempts }: Lock): boolean {
  return typeof attempts === "number";
}

/**
 * Also passes the result to a redlock 4 callback, if there is one. The caller may then ignore the promise without
 * causing an unhandled rejection.
 */
function withCallback<Value>(work: Promise<Value>, callback?: Callback<Value>): Promise<Value> {
  if (callback !== undefined) {
    work.then(
      (value) => callback(null, value),
      (error: unknown) => callback(error as Error),
    );
  }
  return work;
}
