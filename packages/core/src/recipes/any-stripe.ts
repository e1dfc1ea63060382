import { errorForCaller } from "../api/caller-error.js";
import { internalOptions, type KeyChoice } from "../api/internal-options.js";
import type { Lock } from "../api/lock.js";
import type { Locks } from "../api/locks.js";
import type { AcquireOptions } from "../api/options.js";
import { checkDuration } from "../contract/check.js";
import { isLockError } from "../errors/classify.js";
import { LockTimeoutError } from "../errors/errors.js";
import { locate, type Scope, scopeOf } from "../locks/scope.js";
import { monotonicNow } from "../time/clock.js";
import { withFirstOf } from "./first-of.js";

/** Return this from a `withAnyStripe` task to run the task again under another stripe. */
export const nextStripe: unique symbol = Symbol.for("dlock.nextStripe");

/** The stripes of one lock. `keyOf` returns a key as the application passes it to `locks`. */
type Stripes = Pick<KeyChoice, "name" | "size" | "keyOf">;

/**
 * Implements `withAnyStripe`. Each step runs the task under one stripe that it has not declined yet. That is an ordinary
 * `withLock`, whose `KeyChoice` lets the engine grant another stripe instead. The engine cannot choose for a call that
 * must not wait, nor for a wrapper whose keys cannot be foreseen, so those calls use `withFirstOf`.
 */
export async function anyStripe(
  locks: Locks,
  { name, size, keyOf }: Stripes,
  { waitTimeout: given, ...options }: AcquireOptions,
  task: (lock: Lock, stripe: number) => unknown,
): Promise<unknown> {
  const waitTimeout = given === undefined ? defaultWaitTimeout(locks) : checkDuration("waitTimeout", given, 0, name);
  let deadline = monotonicNow() + (waitTimeout ?? 0);
  // Start at a random stripe, or all processes would contend for the same one.
  const start = Math.floor(Math.random() * size);
  const first = waitTimeout === 0 ? undefined : targetOf(locks, keyOf(start));
  const prefix = first?.key.slice(0, -keyOf(start).length) ?? "";
  const excluded = new Set<number>();
  const choice: KeyChoice = { name, size, keyOf: (stripe) => prefix + keyOf(stripe), excluded, index: start };
  const isForeseen = (stripe: number): boolean => {
    const target = stripe === start ? first : targetOf(locks, keyOf(stripe));
    return target?.key === choice.keyOf(stripe) && target.coordinator === first?.coordinator;
  };
  let canChoose = isForeseen(start);
  const enclosingKeys = canChoose && !options.detached ? first?.coordinator.reentry.enclosingKeys() : undefined;
  const own = new Set(enclosingKeys?.flatMap((key) => stripeIn(key, choice)));
  for (const stripe of own) excluded.add(stripe);

  function* indexes(): Generator<number, void> {
    for (let step = 0; step < size; step++) {
      const stripe = (choice.index + step) % size;
      if (!excluded.has(stripe)) yield stripe;
    }
  }
  /** The stripe under which the task has run in this step. */
  let used: number | undefined;
  const run = async (lock: Lock, stripe: number): Promise<unknown> => {
    used = stripe;
    const startedAt = monotonicNow();
    const result = await task(lock, stripe);
    // `waitTimeout` covers only waiting.
    deadline += monotonicNow() - startedAt;
    return result;
  };
  const runIfForeseen = (lock: Lock): unknown => {
    const stripe = choice.granted ?? choice.index;
    // A wrapper may repeat the call in a way that leaves the engine no choice, as with a `waitTimeout` of 0.
    choice.granted = undefined;
    // A wrapper may send this stripe elsewhere than the first. The engine has then granted the wrong lock.
    canChoose = stripe === choice.index || isForeseen(stripe);
    return canChoose ? run(lock, stripe) : nextStripe;
  };
  const step = (remainingMs: number | undefined): Promise<unknown> => {
    const internal = { givenWaitTimeout: waitTimeout, order: choice.order, hasAlternatives: true };
    const stepOptions = { ...options, waitTimeout: remainingMs, [internalOptions]: internal };
    const [next] = indexes();
    // The stripe of an enclosing task comes first if the call may re-enter it. Otherwise it comes last, and is refused.
    const [ownStripe] = options.reentrant || next === undefined ? own : [];
    if (ownStripe !== undefined) return locks.withLock(keyOf(ownStripe), stepOptions, (lock) => run(lock, ownStripe));
    choice.index = next as number;
    canChoose &&= isForeseen(choice.index);
    if (!canChoose) return withFirstOf(locks, { name, indexes, keyOf }, stepOptions, run);
    const withChoice = { ...stepOptions, [internalOptions]: { ...internal, choice } };
    return locks.withLock(keyOf(choice.index), withChoice, runIfForeseen);
  };

  while (excluded.size < size || own.size > 0) {
    if (used !== undefined && waitTimeout && monotonicNow() >= deadline) throw new LockTimeoutError(name, waitTimeout);
    used = undefined;
    try {
      const result = await step(waitTimeout && Math.max(1, deadline - monotonicNow()));
      if (result !== nextStripe) return result;
    } catch (error) {
      // The errors of the task and of the signal are passed on unchanged.
      if (used !== undefined || !isLockError(error, "LOCK_TIMEOUT") || error === options.signal?.reason) throw error;
      throw errorForCaller(
        new LockTimeoutError(name, waitTimeout ?? error.waitTimeout, undefined, error.holder),
        error,
      );
    }
    if (used === undefined) continue;
    choice.index = used;
    own.delete(used);
    excluded.add(used);
  }
  return undefined;
}

/** Returns `undefined` if the instance sets no limit, so that a wrapper can still supply one. */
function defaultWaitTimeout(locks: Locks): number | undefined {
  const waitTimeout = scopeOf(locks)?.defaults.waitTimeout;
  return Number.isFinite(waitTimeout) ? waitTimeout : undefined;
}

/** Returns the engine and the full key that a key reaches, if that is known. `locks` may be a wrapper. */
function targetOf(locks: Locks, key: string): (Pick<Scope, "coordinator"> & { readonly key: string }) | undefined {
  const located = locate(locks, key);
  const scope = scopeOf(located?.locks);
  return located && scope && { coordinator: scope.coordinator, key: scope.prefix + located.key };
}

/** Returns the stripe that has this full key, in an array that is empty if there is none. */
function stripeIn(key: string, { size, keyOf }: Stripes): readonly number[] {
  const stripe = Number(/#(\d+)\/\d+$/.exec(key)?.[1]);
  return stripe < size && keyOf(stripe) === key ? [stripe] : [];
}
