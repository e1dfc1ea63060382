import { sleep } from "./clock.js";
import { Stopwatch } from "./stopwatch.js";
import { assertInTime, TimingError } from "./timing-error.js";

/**
 * Settles like `promise`, or rejects with a `TimingError` after `ms`. Machine stalls do not count towards the
 * timeout.
 */
export async function settledWithin<Value>(ms: number, promise: PromiseLike<Value>, what: string): Promise<Value> {
  const stopwatch = new Stopwatch();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isSettled = false;
  const timedOut = new Promise<never>((_, reject) => {
    const checkTimeout = async (): Promise<void> => {
      const remainingMs = ms - (await stopwatch.elapsed());
      if (isSettled) return;
      if (remainingMs > 0) wait(remainingMs);
      else reject(new TimingError(`${what}: not within ${Math.round(ms)} ms`));
    };
    const wait = (remainingMs: number): void => {
      timer = setTimeout(() => {
        checkTimeout().catch(reject);
      }, remainingMs);
    };
    wait(ms);
  });
  try {
    return await Promise.race([promise, timedOut]);
  } finally {
    isSettled = true;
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
 * Polls `condition` until it is true, or rejects with a `TimingError` after `ms`. Machine stalls do not count
 * towards the timeout.
 */
export async function until(condition: () => boolean | Promise<boolean>, ms: number, what: string): Promise<void> {
  const stopwatch = new Stopwatch();
  while (!(await condition())) {
    assertInTime(!(await stopwatch.passed(ms)), `${what}: not within ${Math.round(ms)} ms`);
    await sleep(5);
  }
}
