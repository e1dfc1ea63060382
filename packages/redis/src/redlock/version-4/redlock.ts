import { monotonicNow, newId } from "@dlock/core/adapter";
import Bluebird from "bluebird";
import type { RedisClient } from "../../client/driver/redis-client.js";
import { crossSlotMessage, isCrossSlot } from "../cross-slot.js";
import { Emitter } from "../emitter.js";
import { extendArguments, type Script, shortens, version4ScriptsOf } from "../scripts.js";
import { nextRetryDelayMs, settingsFrom, validityMsOf } from "../settings.js";
import type * as clients from "./clients.js";
import { checkClients, runScript } from "./clients.js";
import type * as errors from "./lock-error.js";
import { LockError } from "./lock-error.js";
import type * as options from "./options.js";
import type * as promise from "./promise.js";
import type { BluebirdPromise, Callback, Disposer } from "./promise.js";

/**
 * Marks an extension that must not shorten the lock. It passes through `_lock`, which programs override. A program that
 * calls `_lock` itself gives no `expiration` to compare with, so its ttl always applies.
 */
const lengthening: RetryOptions = Object.freeze({});

type Resource = string | string[];
type RetryOptions = Pick<options.Options, "retryCount" | "retryDelay">;

/**
 * A lock on one or more resources. Another process can rebuild it from its members:
 *
 * ```js
 * await new Redlock.Lock(redlock, resource, value, expiration).unlock();
 * ```
 */
export class Lock {
  /** The instance that acquired the lock. `unlock` and `extend` call it. */
  redlock: Redlock;
  /** An array if the lock came from `lock`, as in redlock 4.2. The type is that of `@types/redlock`. */
  resource: string;
  /** The random string that is stored under each resource. */
  value: string | null;
  /** The `Date.now()` at which the lock expires, or 0 after `unlock`. */
  expiration: number;
  /** The number of attempts that it took to acquire the lock. */
  attempts: number;
  /** `retryCount` minus `attempts`, as in redlock 4. It is negative if the last allowed attempt succeeded. */
  attemptsRemaining?: number | undefined;

  constructor(
    redlock: Redlock,
    resource: Resource,
    value: string | null,
    expiration: number,
    attempts?: number,
    attemptsRemaining?: number,
  ) {
    this.redlock = redlock;
    this.resource = resource as string;
    this.value = value;
    this.expiration = expiration;
    this.attempts = attempts as number;
    this.attemptsRemaining = attemptsRemaining;
  }

  /** Releases the lock in one attempt. Rejects with `LockError` unless a majority of the servers had it. */
  unlock(callback?: Callback<void>): BluebirdPromise<void> {
    return this.redlock.unlock(this, callback);
  }

  /** Renews this object for `ttl` ms from now, and resolves with it. */
  extend(ttl: number, callback?: Callback<Lock>): BluebirdPromise<Lock> {
    return this.redlock.extend(this, ttl, callback);
  }
}

/**
 * A drop-in replacement for redlock 4.2, with the same keys and values in Redis. Each method returns a Bluebird promise
 * and also accepts a callback.
 *
 * ```js
 * const redlock = new Redlock([client], { retryCount: 3 });
 * const lock = await redlock.lock("stock:42", 5_000);
 * await lock.unlock();
 * ```
 */
export class Redlock extends Emitter {
  static Lock: typeof Lock = Lock;
  static LockError: typeof LockError = LockError;

  /** The fraction of a ttl by which clocks may drift. It is subtracted from each lock's validity. */
  driftFactor: number;
  /** The number of attempts after the first one, or -1 for no limit. */
  retryCount: number;
  /** Milliseconds between two attempts. */
  retryDelay: number;
  /** Milliseconds by which `retryDelay` varies at random. */
  retryJitter: number;
  /** The Lua source that sets the keys, after the option of the same name has been applied. */
  lockScript: string;
  /** The Lua source that deletes the keys, after the option of the same name has been applied. */
  unlockScript: string;
  /** The Lua source that renews the keys, after the option of the same name has been applied. */
  extendScript: string;
  /** The array of clients that was passed to the constructor. It is not a copy, so clients added later take part. */
  servers: clients.CompatibleRedisClient[];
  /** The source and SHA-1 hash of each script. */
  scripts: Record<"lockScript" | "unlockScript" | "extendScript", Script>;

  /** Takes one client for each independent server or cluster. */
  constructor(servers: readonly (clients.CompatibleRedisClient | RedisClient)[], overrides?: options.Options | null) {
    super();
    if (servers.length === 0) throw new Error("Redlock must be instantiated with at least one redis server.");
    const settings = settingsFrom(overrides);
    this.driftFactor = settings.driftFactor;
    this.retryCount = settings.retryCount;
    this.retryDelay = settings.retryDelay;
    this.retryJitter = settings.retryJitter;
    this.scripts = version4ScriptsOf(overrides ?? {});
    this.lockScript = this.scripts.lockScript.value;
    this.unlockScript = this.scripts.unlockScript.value;
    this.extendScript = this.scripts.extendScript.value;
    // Not a copy: applications add their clients to the array later.
    this.servers = servers as clients.CompatibleRedisClient[];
  }

  /** The `Lock` class, which redlock 4 also exposes on each instance. */
  get Lock(): typeof Lock {
    return Lock;
  }

  /** The `LockError` class, which redlock 4 also exposes on each instance. */
  get LockError(): typeof LockError {
    return LockError;
  }

  /** Locks all resources for `ttl` ms. Rejects with `LockError` after `retryCount` retries. */
  lock(resource: Resource, ttl: number, callback?: Callback<Lock>): BluebirdPromise<Lock> {
    return this._lock(resource, null, ttl, {}, callback);
  }

  /** An alias of `lock`. */
  acquire(resource: Resource, ttl: number, callback?: Callback<Lock>): BluebirdPromise<Lock> {
    return this._lock(resource, null, ttl, {}, callback);
  }

  /**
   * Like `lock`, with `retryCount` and `retryDelay` for this call only. As in redlock 4, 0 selects the instance's
   * setting.
   */
  lockWithOptions(
    resource: Resource,
    ttl: number,
    retry: options.Options | null,
    callback?: Callback<Lock>,
  ): BluebirdPromise<Lock> {
    return this._lock(resource, null, ttl, retry, callback);
  }

  /** An alias of `lockWithOptions`. */
  acquireWithOptions(
    resource: Resource,
    ttl: number,
    retry: options.Options | null,
    callback?: Callback<Lock>,
  ): BluebirdPromise<Lock> {
    return this._lock(resource, null, ttl, retry, callback);
  }

  /**
   * Returns a disposer for `Bluebird.using`, which releases the lock afterwards. If the release fails, the error goes
   * to `onError`.
   */
  disposer(resource: Resource, ttl: number, onError?: Callback<void>): Disposer<Lock> {
    return this._lock(resource, null, ttl).disposer((lock) => lock.unlock().catch(onError ?? (() => {})));
  }

  /** Releases the lock in one attempt. Rejects with `LockError` unless a majority of the servers had it. */
  unlock(
    lock: { resource: Resource; value: string | null; expiration?: number },
    callback?: Callback<void>,
  ): BluebirdPromise<void> {
    lock.expiration = 0;
    return Bluebird.resolve(release(this, lock.resource, lock.value)).nodeify(callback as Callback<void>);
  }

  /** An alias of `unlock`. */
  release(lock: Parameters<Redlock["unlock"]>[0], callback?: Callback<void>): BluebirdPromise<void> {
    // Not `this.unlock`: a subclass may have an `unlock` that calls `release`.
    return Redlock.prototype.unlock.call(this, lock, callback);
  }

  /**
   * Renews the lock for `ttl` ms from now, and resolves with the same object. Rejects with `LockError` if the lock is
   * lost.
   */
  extend(lock: Lock, ttl: number, callback?: Callback<Lock>): BluebirdPromise<Lock> {
    if (lock.expiration < Date.now()) {
      const message = `Cannot extend lock on resource "${lock.resource}" because the lock has already expired.`;
      return Bluebird.reject(new LockError(message, 0)).nodeify(callback as Callback<Lock>);
    }
    const retry = shortens(Number(ttl), lock.expiration) ? undefined : lengthening;
    // A shorter ttl may take effect even if the call fails.
    const earliestExpiration = Date.now() + validityMsOf(Number(ttl), this);
    if (earliestExpiration < lock.expiration) lock.expiration = earliestExpiration;
    // Do not revive a lock that was released during the extension.
    return this._lock(lock.resource, lock.value, ttl, retry)
      .then(({ value, expiration }) => (lock.expiration === 0 ? lock : Object.assign(lock, { value, expiration })))
      .nodeify(callback as Callback<Lock>);
  }

  /**
   * Calls `quit` on each client, and resolves with an array of the replies. `@types/redlock` declares `void`, and `any`
   * fits both.
   */
  // oxlint-disable-next-line typescript/no-explicit-any
  quit(callback?: Callback<any>): BluebirdPromise<any> {
    const quit = (server: object): unknown => (server as { quit(): unknown }).quit();
    return Bluebird.map(this.servers, quit).nodeify(callback as Callback<unknown>);
  }

  /**
   * Acquires a lock, or extends the lock that has this `value`. It is public because existing redlock 4 programs call
   * it.
   */
  _lock(
    resource: Resource,
    value: string | null,
    ttl: number,
    retry?: RetryOptions | Callback<Lock> | null,
    callback?: Callback<Lock>,
  ): BluebirdPromise<Lock> {
    const [retryOptions, done] = typeof retry === "function" ? [{}, retry] : [retry ?? {}, callback];
    return Bluebird.resolve(lockOrExtend(this, keysOf(resource), value, ttl, retryOptions)).nodeify(
      done as Callback<Lock>,
    );
  }

  /** Returns the value of a new lock. An override may add the name of the holder, but each value must stay unique. */
  _random(): string {
    return newId().replaceAll("-", "");
  }
}

type LockInstance = Lock;

/** The types of `@types/redlock`, such as `Redlock.Lock`. */
export declare namespace Redlock {
  type Lock = LockInstance;
  type LockError = errors.LockError;
  type Options = options.Options;
  type Callback<Value> = promise.Callback<Value>;
  type LockScriptFunction = options.ScriptFunction;
  type UnlockScriptFunction = options.ScriptFunction;
  type ExtendScriptFunction = options.ScriptFunction;
  type EvalArg = clients.EvalArg;
  type CompatibleRedisClient = clients.CompatibleRedisClient;
}

async function lockOrExtend(
  redlock: Redlock,
  keys: string[],
  heldValue: string | null,
  ttl: number,
  retry: RetryOptions,
): Promise<Lock> {
  const isNew = heldValue === null;
  const value = isNew ? redlock._random() : heldValue;
  const script = isNew ? redlock.scripts.lockScript : redlock.scripts.extendScript;
  const args = isNew ? [value, ttl] : extendArguments(value, ttl, retry !== lengthening);
  for (let attempts = 1; ; attempts++) {
    const retryCount = retry.retryCount || redlock.retryCount;
    const retryDelay = retry.retryDelay || redlock.retryDelay;
    // A ttl from an environment variable is a string.
    const validityMs = validityMsOf(Number(ttl), redlock);
    const [expiration, deadline] = [Date.now() + validityMs, monotonicNow() + validityMs];
    const { passed, refused, crossSlot } = await vote(redlock, script, keys, args);
    const lock = new Lock(redlock, keys, value, expiration, attempts, retryCount - attempts);
    if (passed && monotonicNow() < deadline && Date.now() < expiration) return lock;

    // Retrying cannot recover a lost lock, and with unlimited retries the holder would never learn of the loss.
    const isLost = !isNew && refused;
    const isLast = retryCount === -1 ? isLost : !(attempts <= retryCount);
    // Do not release after an extension that failed only with errors, because the holder relies on its lock until
    // `expiration`.
    if (isNew || (isLost && isLast)) await release(redlock, keys, value).catch(() => {});
    if (crossSlot) throw new LockError(crossSlotMessage(keys), attempts);
    if (isLast) throw new LockError(`Exceeded ${retryCount} attempts to lock the resource "${keys.join()}".`, attempts);
    await new Promise((resolve) =>
      setTimeout(resolve, nextRetryDelayMs({ retryDelay, retryJitter: redlock.retryJitter })),
    );
  }
}

async function release(redlock: Redlock, resource: Resource, value: string | null): Promise<void> {
  const keys = keysOf(resource);
  const { passed } = await vote(redlock, redlock.scripts.unlockScript, keys, [value]);
  if (!passed) throw new LockError(`Unable to fully release the lock on resource "${keys.join()}".`);
}

/**
 * Runs the script on all servers and waits for every reply. `refused` means that so many servers declined that a
 * majority is impossible, and `crossSlot` that as many reported CROSSSLOT.
 */
async function vote(
  redlock: Redlock,
  script: Script,
  keys: readonly string[],
  args: readonly unknown[],
): Promise<{ readonly passed: boolean; readonly refused: boolean; readonly crossSlot: boolean }> {
  checkClients(redlock.servers);
  const votes = await Promise.all(
    redlock.servers.map(async (server) => {
      try {
        // Some clients return numbers as strings.
        return String(await runScript(server, script, keys, args)) === String(keys.length) ? "for" : "against";
      } catch (error) {
        redlock.emit("clientError", error);
        return isCrossSlot(error, keys) ? "crossSlot" : "unknown";
      }
    }),
  );
  const count = (kind: string): number => votes.filter((ballot) => ballot === kind).length;
  const quorum = Math.floor(votes.length / 2) + 1;
  const isBlockedBy = (kind: string): boolean => count(kind) > votes.length - quorum;
  return { passed: count("for") >= quorum, refused: isBlockedBy("against"), crossSlot: isBlockedBy("crossSlot") };
}

function keysOf(resource: Resource): string[] {
  return Array.isArray(resource) ? resource : [resource];
}
