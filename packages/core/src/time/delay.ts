import type { Signal } from "../contract/signal.js";
import { monotonicNow } from "./clock.js";
import { DeadlineTimer, type TimerOptions } from "./deadline-timer.js";
import { onAbort } from "./on-abort.js";

/** Resolves after `ms` milliseconds, or as soon as the signal aborts. Never rejects. */
export function delay(ms: number, options: TimerOptions & { readonly signal?: Signal | undefined }): Promise<void> {
  const { signal } = options;
  return new Promise((resolve) => {
    let unsubscribe = () => {};
    const finish = () => {
      timer.clear();
      unsubscribe();
      resolve();
    };
    const timer = new DeadlineTimer(finish, options);
    timer.set(monotonicNow() + ms);
    if (signal) unsubscribe = onAbort(signal, finish);
  });
}

/** Resolves when all promises have settled or `ms` milliseconds have passed, whichever comes first. Never rejects. */
export function settledWithin(ms: number, promises: readonly Promise<unknown>[]): Promise<void> {
  if (promises.length === 0 || ms === 0) return Promise.resolve();
  return new Promise((resolve) => {
    const timer = new DeadlineTimer(resolve, { background: false });
    timer.set(monotonicNow() + ms);
    let pendingCount = promises.length;
    const onSettled = () => {
      pendingCount -= 1;
      if (pendingCount > 0) return;
      timer.clear();
      resolve();
    };
    for (const promise of promises) promise.then(onSettled, onSettled);
  });
}

/**
 * Exponential backoff with jitter. Returns the delay in milliseconds before the next retry. The upper bound doubles
 * with each failure, from 10 ms up to `maxDelayMs`. The delay is a random value between half of that bound and all of
 * it, so that clients do not retry in lockstep.
 */
export function backoff(failures: number, maxDelayMs = 1_000): number {
  const upperBoundMs = Math.min(maxDelayMs, 10 * 2 ** Math.min(failures, 20));
  return upperBoundMs * (0.5 + Math.random() / 2);
}

/** Like `settledWithin`, but also resolves as soon as the signal aborts. */
export async function settledOrAborted(
  ms: number,
  promises: readonly Promise<unknown>[],
  signal: Signal,
): Promise<void> {
  if (promises.length === 0 || ms === 0) return;
  let unsubscribe = (): void => {};
  const aborted = new Promise<void>((resolve) => {
    unsubscribe = onAbort(signal, () => resolve());
  });
  await settledWithin(ms, [Promise.race([Promise.allSettled(promises), aborted])]);
  unsubscribe();
}
