import type { Lock, LockSet } from "../api/lock.js";
import type { Locks } from "../api/locks.js";
import type { AcquireOptions } from "../api/options.js";
import { awaitConfirmation } from "../claims/background-releases.js";
import { ScopedLocks } from "../client/scoped-locks.js";
import { checkDuration, checkFields, checkSignal } from "../contract/check.js";
import { gateTag } from "../contract/mark-key.js";
import { checkKey, checkTextBefore } from "../contract/text.js";
import { LockConfigError, LockLostError, LockTimeoutError } from "../errors/errors.js";
import { LockSetHandle, releaseAll } from "../holds/lock-set-handle.js";
import { monotonicNow } from "../time/clock.js";
import { onAbort } from "../time/on-abort.js";

/** The options of `acquirePermits`. `waitTimeout` limits the whole call; the others apply to each permit. */
export interface PermitOptions extends Omit<AcquireOptions, "mode" | "limit" | "reentrant" | "handoff"> {
  /** The number of permits to take, from 1 to `limit`. */
  readonly permits: number;
  /** The number of permits that the semaphore has. All users of the key must pass the same limit. */
  readonly limit: number;
}

const optionFields = [
  "permits",
  "limit",
  "ttl",
  "waitTimeout",
  "backendTimeout",
  "autoRenew",
  "maxHold",
  "signal",
  "owner",
  "alive",
  "warnInTransaction",
];
/** Each permit is an entry in the backend and is renewed separately, so a semaphore is no way to count bytes. */
const maxPermits = 1_000;

/**
 * Waits for several permits of one semaphore, and takes all of them or none. Rejects as `locks.acquire` does.
 *
 * Callers collect their permits one caller at a time, under a gate lock, so two of them never deadlock with a part
 * each. The permits count together with those of `locks.acquire(key, { limit })`.
 *
 * @example
 * ```ts
 * import { acquirePermits } from "@dlock/core/recipes";
 *
 * await using gpus = await acquirePermits(locks, "gpu", { permits: 3, limit: 8 });
 * gpus.throwIfLost();
 * ```
 */
export async function acquirePermits(locks: Locks, key: string, options: PermitOptions): Promise<LockSet> {
  checkOptions(key, options);
  const defaultTimeoutMs = ScopedLocks.scopeOf(locks)?.defaults.waitTimeout ?? Number.POSITIVE_INFINITY;
  const { waitTimeout = defaultTimeoutMs, autoRenew = true, maxHold = Number.POSITIVE_INFINITY } = options;
  const deadline = monotonicNow() + checkDuration("waitTimeout", waitTimeout, 0, key);
  const remainingMs = (): number => (waitTimeout === 0 ? 0 : Math.max(deadline - monotonicNow(), 1));
  // A permit that expires by design would expire again on every further attempt.
  const retriesAfterLoss = autoRenew && maxHold === Number.POSITIVE_INFINITY;
  for (;;) {
    try {
      return new LockSetHandle(await collectUnderGate(locks, key, options, remainingMs));
    } catch (error) {
      if (error instanceof LockTimeoutError) {
        // Report the semaphore and the timeout of the whole call, not the gate and the time that was left for it.
        throw new LockTimeoutError(error.key?.replace(gateTag, "") ?? key, waitTimeout, error.cause, error.holder);
      }
      const isOwnLoss = error instanceof LockLostError && !options.signal?.aborted;
      if (!isOwnLoss || !retriesAfterLoss || waitTimeout === 0 || monotonicNow() >= deadline) throw error;
    }
  }
}

/** Makes one attempt. Rejects with `LockLostError` if the gate or a permit is lost before all permits are there. */
async function collectUnderGate(
  locks: Locks,
  key: string,
  { permits, ...options }: PermitOptions,
  remainingMs: () => number,
): Promise<readonly Lock[]> {
  const { ttl, backendTimeout, owner, signal } = options;
  const gateOptions = { ttl, backendTimeout, owner, signal, waitTimeout: remainingMs(), warnInTransaction: false };
  const gate = await locks.acquire(key + gateTag, gateOptions);
  const collected: Lock[] = [];
  const failure = new AbortController();
  // Without the gate, a second caller may collect too, and both could wait forever with a part of their permits.
  const stopListening = [signal, gate.signal]
    .filter((source) => source !== undefined)
    .map((source) => onAbort(source, () => failure.abort(source.reason)));

  async function collectOne(): Promise<void> {
    try {
      const permit = await locks.acquire(key, { ...options, signal: failure.signal, waitTimeout: remainingMs() });
      collected.push(permit);
      stopListening.push(onAbort(permit.signal, () => failure.abort(permit.signal.reason)));
    } catch (error) {
      failure.abort(error);
    }
  }

  try {
    await Promise.all(Array.from({ length: permits }, collectOne));
    failure.signal.throwIfAborted();
    for (const permit of collected) permit.throwIfLost();
    return collected;
  } catch (error) {
    await awaitConfirmation(releaseAll(collected));
    throw error;
  } finally {
    for (const stop of stopListening) stop();
    await awaitConfirmation(gate.release());
  }
}

function checkOptions(key: string, options: PermitOptions): void {
  checkTextBefore(gateTag, "key", checkKey(key));
  if (options === undefined) throw new LockConfigError("options", options, "{ permits, limit }", key);
  checkFields("options", options, optionFields);
  checkSignal(options.signal, key);
  const { permits, limit } = options;
  if (!Number.isSafeInteger(limit) || limit < 1) {
    throw new LockConfigError("limit", limit, "a whole number from 1", key);
  }
  const max = Math.min(limit, maxPermits);
  if (!Number.isInteger(permits) || permits < 1 || permits > max) {
    throw new LockConfigError("permits", permits, `a whole number from 1 to ${max}`, key);
  }
}
