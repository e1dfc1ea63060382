import { acquireFields } from "../api/lock-request.js";
import type { Lock } from "../api/lock.js";
import type { Locks, Task } from "../api/locks.js";
import type { AcquireOptions } from "../api/options.js";
import { parseSectionArguments, type SectionArguments } from "../client/section-arguments.js";
import { checkDuration, checkFields, checkSignal } from "../contract/check.js";
import { checkKey, checkTextBefore } from "../contract/text.js";
import {
  hasCode,
  isRetryable,
  LockBackendError,
  LockConfigError,
  type LockError,
  LockTimeoutError,
} from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { LatencyEstimate } from "../time/latency-estimate.js";
import { onAbort } from "../time/on-abort.js";
import { withFirstOf } from "./first-of.js";

/** `withAnyStripe` keeps the key of each stripe in memory, and may try them all. */
const maxSearchedStripes = 1_000_000;

/** The value that a task of `withAnyStripe` returns to run again under another stripe. */
export const nextStripe: unique symbol = Symbol("the next stripe");

/** The work that is done under one of the stripes. `stripe`: its number, from 0. */
export type StripeTask<Result> = (lock: Lock, stripe: number) => Result | PromiseLike<Result>;

/**
 * One lock that many calls want, split into `stripes` locks. Each guards a part of the resource, as in a striped map,
 * so fewer calls wait for each.
 */
export interface Striped {
  /** The number of stripes. */
  readonly stripes: number;
  /** Returns the number of the stripe of a key, from 0. It is the same in every process. */
  stripeOf(key: string): number;
  /** Returns the key of the lock of a stripe, without the prefix of the locks. */
  keyOf(stripe: number): string;
  /** Runs the task under the stripe of the key, as `Locks.withLock` does. */
  withLock<Result>(key: string, task: Task<Result>): Promise<Result>;
  withLock<Result>(key: string, options: AcquireOptions | undefined, task: Task<Result>): Promise<Result>;
  /**
   * Runs the task under any stripe: under a free one if there is one, otherwise under the first that is to be had. A
   * task that returns `nextStripe` runs again under the next stripe. Resolves with `undefined` when it returned that
   * for every stripe. `waitTimeout` is the limit for all of them together; a default of `createLocks` counts for each wait.
   * Rejects with `LockConfigError` if there are more than 1,000,000 stripes.
   */
  withAnyStripe<Result>(task: StripeTask<Result>): Promise<Exclude<Result, typeof nextStripe> | undefined>;
  withAnyStripe<Result>(
    options: AcquireOptions | undefined,
    task: StripeTask<Result>,
  ): Promise<Exclude<Result, typeof nextStripe> | undefined>;
}

/** Splits the lock `name` into stripes. Every process has to use the same number of them. Throws `LockConfigError`. */
export function striped(locks: Locks, name: string, stripes: number): Striped {
  if (!Number.isSafeInteger(stripes) || stripes < 1) {
    throw new LockConfigError("stripes", stripes, "a whole number from 1", name);
  }
  const endOf = (stripe: number) => `#${stripe}/${stripes}`;
  checkTextBefore(endOf(stripes - 1), "name", name);
  const keyOf = (stripe: number) => name + endOf(stripe);
  checkRoom(locks, keyOf(stripes - 1));
  const stripeOf = (key: string) => hash(checkKey(key)) % stripes;
  return {
    stripes,
    stripeOf,
    keyOf,
    withLock: (async (key: string, ...rest: [AcquireOptions | undefined, Task<unknown>]) =>
      locks.withLock(keyOf(stripeOf(key)), ...rest)) as Striped["withLock"],
    withAnyStripe: (async (...rest: SectionArguments<AcquireOptions, StripeTask<unknown>>) => {
      const { options, task } = parseSectionArguments("withAnyStripe", name, rest);
      if (stripes > maxSearchedStripes) {
        throw new LockConfigError(
          "stripes",
          stripes,
          "at most 1,000,000 for withAnyStripe, which may try them all",
          name,
        );
      }
      const keys = Array.from({ length: stripes }, (_, stripe) => keyOf(stripe));
      if (options !== undefined) checkFields("options", options, acquireFields);
      if (options?.signal !== undefined) checkSignal(options.signal, name);
      return anyStripe(locks, name, keys, options ?? {}, task);
    }) as Striped["withAnyStripe"],
  };
}

/** Throws `LockConfigError` if the longest key is too long with the prefix of the locks, which only they know. */
function checkRoom(locks: Locks, longest: string): void {
  try {
    locks.prefixed(longest);
  } catch (error) {
    if (!hasCode(error, "LOCK_CONFIG")) throw error;
    throw new LockConfigError("name", longest, error.accepted, error.key);
  }
}

/** Runs the task as `withAnyStripe` does. `keys`: the locks of the stripes. */
async function anyStripe(
  locks: Locks,
  name: string,
  keys: readonly string[],
  { waitTimeout, ...options }: AcquireOptions,
  task: StripeTask<unknown>,
): Promise<unknown> {
  let end = endOf(name, waitTimeout);
  const latency = new LatencyEstimate();
  let askedAt = monotonicNow();
  let answered = false;
  let isTrying = true;
  // The time is for waiting, not for the task.
  const run = (stripe: number) => async (lock: Lock) => {
    answered = true;
    timer.clear();
    const since = monotonicNow();
    try {
      return await task(lock, stripe);
    } finally {
      end += monotonicNow() - since;
      if (isTrying) timer.set(end);
    }
  };
  const over = new AbortController();
  const isAnswering = () => answered || !latency.isOverdue(monotonicNow() - askedAt);
  const timer = new DeadlineTimer(() => over.abort(timeOut(name, waitTimeout, isAnswering())), { background: false });
  timer.set(end);
  const stop = options.signal && onAbort(options.signal, () => over.abort(options.signal?.reason));
  // Starts with a random stripe: if all calls began with the same one, they would wait for that one.
  const start = Math.floor(Math.random() * keys.length);
  let busy: number[] = [];
  try {
    const order = keys.map((_key, index) => (start + index) % keys.length);
    for (const [index, stripe] of order.entries()) {
      [askedAt, answered] = [monotonicNow(), false];
      try {
        const done = await locks.tryWithLock(keys[stripe] as string, { ...options, signal: over.signal }, run(stripe));
        if (done !== undefined && done.result !== nextStripe) return done.result;
        if (done !== undefined) continue;
        latency.answered(monotonicNow() - askedAt);
      } catch (error) {
        // Those who wait survive a short outage. A silent backend is not asked about the other stripes.
        if (answered || over.signal.aborted || !isRetryable(error) || waitTimeout === 0) throw error;
        busy = busy.concat(order.slice(index));
        break;
      }
      busy.push(stripe);
    }
  } finally {
    isTrying = false;
    timer.clear();
    stop?.();
  }
  while (busy.length > 0) {
    const left = end === Number.POSITIVE_INFINITY ? waitTimeout : end - monotonicNow();
    if (left !== undefined && left < 0) throw timeOut(name, waitTimeout, true);
    answered = false;
    try {
      const [next, ...others] = busy as [number];
      busy = [next, ...others.toSorted((one, other) => rankOf(one, keys.length) - rankOf(other, keys.length))];
      const wanted = busy.map((stripe) => keys[stripe] as string);
      const terms = { ...options, waitTimeout: left };
      const { place, result } = await withFirstOf(locks, wanted, terms, (lock, index) =>
        run(busy[index] as number)(lock),
      );
      if (result !== nextStripe) return result;
      // Not with the first one again, which took longer.
      busy.push(...busy.splice(0, place + 1).slice(0, place));
    } catch (error) {
      // What the task threw is passed on as it is.
      if (answered || !hasCode(error, "LOCK_TIMEOUT")) throw error;
      throw timeOut(name, waitTimeout ?? error.waitTimeout, true, error.holder);
    }
  }
  return undefined;
}

/** A part of all stripes. */
const ownPart = Math.random();

/** All calls of a process wait for the same stripes, after the first one of each: they share the place in the queue, and the connection. */
function rankOf(stripe: number, stripes: number): number {
  return (stripe + Math.floor(ownPart * stripes)) % stripes;
}

/** Returns the deadline in monotonic ms; `Infinity` for a call that has the default of the locks, or does not wait. */
function endOf(name: string, waitTimeout = 0): number {
  return checkDuration("waitTimeout", waitTimeout, 0, name) === 0
    ? Number.POSITIVE_INFINITY
    : monotonicNow() + waitTimeout;
}

function timeOut(name: string, waitTimeout = 0, answered: boolean, holder?: string): LockError {
  if (answered) return new LockTimeoutError(name, waitTimeout, undefined, holder);
  const message = `the backend gave no answer about "${name}" for ${waitTimeout} ms`;
  return new LockBackendError(message, { key: name, retryable: true });
}

/** FNV-1a, 32 bits, over code units. */
function hash(text: string): number {
  let sum = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) sum = Math.imul(sum ^ text.charCodeAt(index), 0x01000193);
  return sum >>> 0;
}
