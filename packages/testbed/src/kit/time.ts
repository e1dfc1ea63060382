import assert from "node:assert/strict";
import { judge, Stopwatch, TimingError } from "@dlock/conformance";

/** How far a timing in a paced test may be off on an idle machine. */
const toleranceMs = 100;
/** How long a wait goes on after its limit, to tell what is late from what never happens. */
export const overtimeMs = 10_000;

/**
 * Wraps the body of a timing-sensitive test. `run` must multiply its durations by `pace`. If the machine stalls,
 * `judge` runs the body again with a higher pace.
 */
export function paced<Context extends { readonly task: { readonly name: string } }>(
  run: (pace: number, context: Context) => Promise<void>,
): (context: Context) => Promise<void> {
  return (context) => judge(toleranceMs, context.task.name, (pace) => run(pace, context));
}

/** Returns monotonic time in milliseconds, which is the clock that deadlines in the adapter contract use. */
export function now(): number {
  return performance.now();
}

/** Resolves after `ms`. Use it to outlast something such as a ttl. To wait for something to happen, use `until`. */
export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Returns a deadline that is `ms` from now. */
export function deadlineIn(ms = 5_000): number {
  return now() + ms;
}

/**
 * Polls until `condition` is true, not counting time during which the machine stalled. After `timeoutMs` it goes on for
 * ten seconds. If the condition becomes true only then, it rejects with a `TimingError`, which allows a rerun. If it
 * never does, the failure is final.
 */
export async function until(condition: () => boolean | Promise<boolean>, timeoutMs = 30_000): Promise<void> {
  if (await becomesTrue(condition, timeoutMs)) return;
  const message = `not within ${timeoutMs} ms: ${condition.toString()}`;
  assert.ok(await becomesTrue(condition, overtimeMs), `${message}, nor in ${overtimeMs} ms more`);
  throw new TimingError(message);
}

/**
 * Settles like `promise`, which must come before a slower fallback. It fails for good after `timeoutMs`, because in an
 * overtime the fallback would pass for a late event.
 */
export async function within<Value>(timeoutMs: number, promise: Promise<Value>): Promise<Value> {
  let isSettled = false;
  void Promise.allSettled([promise]).then(() => {
    isSettled = true;
  });
  assert.ok(await becomesTrue(() => isSettled, timeoutMs), `the event did not come within ${timeoutMs} ms`);
  return promise;
}

/** Polls `condition` for up to `timeoutMs`. Use it where the test goes on either way. */
export async function becomesTrue(condition: () => boolean | Promise<boolean>, timeoutMs: number): Promise<boolean> {
  const since = now();
  // Conditions often query a server, so back off during a long wait to leave CPU time for other tests.
  const pollDelayMs = (): number => Math.min(25, Math.max(5, (now() - since) / 50));
  for (const stopwatch = new Stopwatch(); ; await sleep(pollDelayMs())) {
    // An answer may be out of date after a pause, so only a query that began after the limit ends the wait.
    const isLast = await stopwatch.passed(timeoutMs);
    if (await condition()) return true;
    if (isLast) return false;
  }
}

/** Measures how many milliseconds the promise takes to resolve, not counting machine stalls. Rejects if it rejects. */
export async function took(promise: Promise<unknown>): Promise<number> {
  const stopwatch = new Stopwatch();
  await promise;
  return await stopwatch.elapsed();
}

/**
 * Throws a `TimingError` unless a duration is below its limit. Unlike a failed `expect`, that allows a rerun, so use it
 * only for how long something took in real time, and never for a lease or the order of events.
 */
export function assertFasterThan(elapsedMs: number, limitMs: number): void {
  if (!(elapsedMs < limitMs)) throw new TimingError(`took ${Math.round(elapsedMs)} ms, and the limit is ${limitMs} ms`);
}

/** Resolves with true if the promise has not settled after `ms`. */
export async function staysPending(promise: Promise<unknown>, ms: number): Promise<boolean> {
  const settled = promise.then(
    () => false,
    () => false,
  );
  return Promise.race([settled, sleep(ms).then(() => true)]);
}
