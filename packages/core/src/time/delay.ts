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
