import { installedModule } from "../client/driver/driver-modules.js";
import { ExecutionError, LockError } from "./errors.js";
import { type Callback, Lock } from "./lock.js";
import { Redlock5 } from "./redlock-5.js";
import type { ScriptSettings } from "./scripts.js";
import type { Settings } from "./settings.js";
import type { ExecutionResult } from "./stats.js";

/**
 * The class of redlock 5 with the calls of redlock 4 beside it, and with the same keys and values in Redis: processes with either of them and with this
 * class exclude each other. A lock that came from `lock` is extended and released as by redlock 4. Programs for
 * redlock 4 should import `@dlock/redis/redlock4`, which has all of its behaviour.
 */
export class Redlock extends Redlock5 {
  static readonly Lock: typeof Lock = Lock;
  static readonly LockError: typeof LockError = LockError;

  /** Resolves with the lock of all resources. Rejects with `ExecutionError` when the tries are over. With a callback, it is `lock`. */
  override acquire(
    resources: string | string[],
    duration: number,
    settings?: Partial<Settings> | Callback<Lock>,
  ): Promise<Lock> {
    if (typeof settings === "function") return this.lock(resources, duration, settings);
    return super.acquire(resources, duration, settings);
  }

  /** Gives the lock up. Rejects with `ExecutionError` unless a majority had it, and with `LockError`, after one try, if it came from `lock`. */
  override release(lock: Lock, settings?: Partial<Settings> | Callback<void>): Promise<ExecutionResult> {
    if (typeof settings === "function") return answered(this.#releaseOnce(lock), (error) => settings(error));
    return isOfVersion4(lock) ? this.#releaseOnce(lock) : super.release(lock, settings);
  }

  /** Makes the lock last for `duration` ms from now. Rejects with `ExecutionError` when it is lost, and with `LockError` if it came from `lock`. */
  override extend(lock: Lock, duration: number, settings?: Partial<Settings> | Callback<Lock>): Promise<Lock> {
    const [own, callback] = typeof settings === "function" ? [undefined, settings] : [settings, undefined];
    const work = isOfVersion4(lock) ? this.#prolong(lock, duration, own) : super.extend(lock, duration, own);
    return answered(work, callback);
  }

  /** Closes the clients. */
  override quit(callback?: Callback<void>): Promise<void> {
    return answered(super.quit(), callback);
  }

  /** Redlock 4: as `acquire`, but rejects with `LockError`. */
  lock(resource: string | string[], ttl: number, callback?: Callback<Lock>): Promise<Lock> {
    return this.lockWithOptions(resource, ttl, {}, callback);
  }

  /** Redlock 4: `lock` with settings of its own. */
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
    return answered(work, callback);
  }

  /** Redlock 4: another name of `lockWithOptions`. */
  acquireWithOptions(
    resource: string | string[],
    ttl: number,
    options: Partial<Settings>,
    callback?: Callback<Lock>,
  ): Promise<Lock> {
    return this.lockWithOptions(resource, ttl, options, callback);
  }

  /** Redlock 4: gives the lock up in one try. Rejects with `LockError` unless a majority had it. */
  unlock(lock: Lock, callback?: Callback<void>): Promise<void> {
    return answered(
      this.#releaseOnce(lock).then(() => {}),
      callback,
    );
  }

  /** Redlock 4: a disposer for `using` of bluebird, which the application has installed. */
  disposer(resource: string | string[], ttl: number, onError: (error: unknown) => void = () => {}): unknown {
    const bluebird = installedModule({ names: ["bluebird"], newExport: "using" }) as Bluebird | undefined;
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

  /** Resolves with the same lock, as redlock 4 does. */
  async #prolong(lock: Lock, ttl: number, options?: Partial<Settings>): Promise<Lock> {
    const { resources, value, expiration } = lock;
    if (expiration < Date.now()) {
      const message = `Cannot extend lock on resource "${resources.join()}" because the lock has already expired.`;
      throw new LockError(message, 0);
    }
    // Redlock 5 ends the lock that it extends.
    const copy = new Lock(this, resources, value, [], expiration);
    const extended = await super.extend(copy, ttl, options).catch(this.#asLockError(resources, options));
    // An `unlock` during the extension has ended the lock.
    if (lock.expiration !== 0) lock.expiration = extended.expiration;
    return lock;
  }

  /** Returns a function that throws the error of redlock 4 for one of redlock 5. */
  #asLockError(resources: readonly string[], options?: Partial<Settings>): (error: unknown) => never {
    const retryCount = options?.retryCount ?? this.settings.retryCount;
    return (error) => {
      if (!(error instanceof ExecutionError)) throw error;
      const message = `Exceeded ${retryCount} attempts to lock the resource "${resources.join()}".`;
      throw new LockError(message, error.attempts.length);
    };
  }
}

type LockInstance = Lock;
type LockErrorInstance = LockError;
type CallbackOf<Value> = Callback<Value>;

/** The types that programs for redlock 4 name most, such as `Redlock.Lock`. */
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

/** Tells the callback of redlock 4 too, if there is one. Then nobody has to read the promise. */
function answered<Value>(work: Promise<Value>, callback?: Callback<Value>): Promise<Value> {
  if (callback !== undefined) {
    work.then(
      (value) => callback(null, value),
      (error: unknown) => callback(error as Error),
    );
  }
  return work;
}
