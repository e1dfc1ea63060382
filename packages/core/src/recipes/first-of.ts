import type { Lock } from "../api/lock.js";
import type { Locks } from "../api/locks.js";
import type { AcquireOptions } from "../api/options.js";
import { hasCode } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { delay } from "../time/delay.js";
import { onAbort } from "../time/on-abort.js";

/**
 * The maximum delay before waiting for one more key. Waits are staggered because most holds are short, and each wait
 * takes a queue entry.
 */
const patience = 250;
/** Concurrent waits are limited because each one takes a connection on some backends. */
const most = 8;

/**
 * Runs the task under whichever lock is acquired first, and resolves with the result and that lock's index in `keys`.
 * It starts with the first key and gradually waits for more, because any one holder may be slow or may have crashed.
 *
 * Rejects like `withLock`, but with `LockReentryError` only if the caller already holds every key that was tried.
 */
export async function withFirstOf<Result>(
  locks: Locks,
  keys: readonly string[],
  { signal, waitTimeout, ...options }: AcquireOptions,
  task: (lock: Lock, place: number) => Promise<Result>,
): Promise<{ readonly place: number; readonly result: Result }> {
  const since = monotonicNow();
  const over = new AbortController();
  const stop = signal && onAbort(signal, () => over.abort(signal.reason));
  let taken: number | undefined;
  const take = async (place: number) => {
    const left = waitTimeout && Math.max(1, waitTimeout - (monotonicNow() - since));
    const terms = { ...options, waitTimeout: left, signal: over.signal };
    try {
      return await locks.withLock(keys[place] as string, terms, async (lock) => {
        // Two locks may be granted at the same moment. Only the first runs the task.
        if (taken !== undefined) return undefined;
        taken = place;
        over.abort(new Error("another lock was free"));
        return task(lock, place);
      });
    } catch (error) {
      // All waits share one deadline, so one failure ends them all. Only a reentry error is specific to its key.
      if (!hasCode(error, "LOCK_REENTRY")) over.abort(error);
      throw error;
    }
  };
  const settled = new AbortController();
  const waits: Promise<Result | undefined>[] = [];
  while (waits.length < Math.min(keys.length, most) && taken === undefined && !over.signal.aborted) {
    const wait = take(waits.length);
    // The error is handled below, after all waits have settled.
    wait.catch(() => {}).finally(() => settled.abort());
    waits.push(wait);
    await delay(Math.min(patience, (waitTimeout ?? patience * most) / most), {
      background: true,
      signal: settled.signal,
    });
  }
  const outcomes = await Promise.allSettled(waits);
  stop?.();
  // No wait was started, because the signal had already been aborted.
  if (waits.length === 0) throw over.signal.reason;
  if (taken !== undefined) return { place: taken, result: (await waits[taken]) as Result };
  const reasons = outcomes.map((outcome) => (outcome as PromiseRejectedResult).reason as unknown);
  throw reasons.find((reason) => !hasCode(reason, "LOCK_REENTRY")) ?? reasons[0];
}
