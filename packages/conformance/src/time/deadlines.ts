import assert from "node:assert/strict";
import { sleep } from "./clock.js";
import { Stopwatch } from "./stopwatch.js";

/**
 * Settles like `promise`, or rejects with an `AssertionError` after `ms`. Machine stalls do not count towards the
 * timeout.
 */
export async function settledWithin<Value>(ms: number, promise: PromiseLike<Value>, what: string): Promise<Value> {
  const watch = new Stopwatch();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let over = false;
  const late = new Promise<never>((_, reject) => {
    const look = async (): Promise<void> => {
      const left = ms - (await watch.elapsed());
      if (over) return;
      if (left > 0) wait(left);
      else reject(new assert.AssertionError({ message: `${what}: not within ${Math.round(ms)} ms` }));
    };
    const wait = (left: number): void => {
      timer = setTimeout(() => {
        look().catch(reject);
      }, left);
    };
    wait(ms);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    over = true;
    clearTimeout(timer);
  }
}

/**
 * Marks a promise that the test awaits later, so that its rejection is not reported as unhandled if the test fails
 * first.
 */
export function handledLater<Value>(promise: Promise<Value>): Promise<Value> {
  promise.catch(() => {});
  return promise;
}

/**
 * Polls `condition` until it is true, or rejects with an `AssertionError` after `ms`. Machine stalls do not count
 * towards the timeout.
 */
export async function until(condition: () => boolean | Promise<boolean>, ms: number, what: string): Promise<void> {
  const watch = new Stopwatch();
  while (!(await condition())) {
    assert.ok(!(await watch.passed(ms)), `${what}: not within ${Math.round(ms)} ms`);
    await sleep(5);
  }
}
