import assert from "node:assert/strict";
import { sleep } from "./clock.js";
import { Stopwatch } from "./stopwatch.js";
import { TimingError } from "./timing-error.js";

/**
 * How long a wait goes on after its limit, to tell what is late from what never happens. It must stay well below the
 * long ttl, after which even a leaked hold ends.
 */
export const overtimeMs = 10_000;

/** Resolves when `ms` have passed on some clock, or when the signal aborts. */
export type Timer = (ms: number, signal: AbortSignal) => Promise<void>;

/** A `Timer` in real time, without the stalls of the machine. */
async function waitInRealTime(ms: number, signal: AbortSignal): Promise<void> {
  const stopwatch = new Stopwatch();
  for (let remainingMs = ms; remainingMs > 0; remainingMs = ms - (await stopwatch.elapsed())) {
    await sleep(Math.ceil(remainingMs), signal);
    if (signal.aborted) return;
  }
}

/** Resolves with true if `promise` resolves or rejects within `ms`. */
export async function isSettledWithin(
  ms: number,
  promise: PromiseLike<unknown>,
  timer: Timer = waitInRealTime,
): Promise<boolean> {
  const controller = new AbortController();
  const settled = Promise.allSettled([promise]).then(() => true);
  try {
    return await Promise.race([settled, timer(ms, controller.signal).then(() => false)]);
  } finally {
    controller.abort();
  }
}

/**
 * Settles like `promise` if that takes at most `ms`. Rejects with a `TimingError` if it resolves in the overtime, and
 * with an `AssertionError` if it is still pending then, because no load explains that.
 */
export async function settledWithin<Value>(
  ms: number,
  promise: PromiseLike<Value>,
  what: string,
  timer?: Timer,
): Promise<Value> {
  if (await isSettledWithin(ms, promise, timer)) return promise;
  const message = `${what}: not within ${Math.round(ms)} ms`;
  assert.ok(await isSettledWithin(overtimeMs, promise, timer), `${message}, nor in ${overtimeMs} ms more`);
  // A failed assertion is graver than its lateness. Any other error may be the outcome that the test expects.
  const [outcome] = await Promise.allSettled([promise]);
  if (outcome.status === "rejected" && outcome.reason instanceof assert.AssertionError) throw outcome.reason;
  throw new TimingError(message);
}

/**
 * Marks a promise that the test awaits later, so that its rejection is not reported as unhandled if the test fails
 * first.
 */
export function handledLater<Value>(promise: Promise<Value>): Promise<Value> {
  promise.catch(() => {});
  return promise;
}

/** Polls `condition` until it is true, and fails like `settledWithin`. */
export async function until(
  condition: () => boolean | Promise<boolean>,
  ms: number,
  what: string,
  timer?: Timer,
): Promise<void> {
  const controller = new AbortController();
  const poll = async (): Promise<void> => {
    while (!controller.signal.aborted && !(await condition())) await sleep(5);
  };
  try {
    await settledWithin(ms, poll(), what, timer);
  } finally {
    controller.abort();
  }
}
