import { judge, Stopwatch, TimingError } from "@dlock/conformance";

/** How far a timing in a paced test may be off on an idle machine. */
const toleranceMs = 100;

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

/** Polls until `condition` is true. Rejects after `timeoutMs`, not counting time during which the machine stalled. */
export async function until(condition: () => boolean | Promise<boolean>, timeoutMs = 30_000): Promise<void> {
  const since = now();
  // Conditions often query a server, so back off during a long wait to leave CPU time for other tests.
  const pollDelayMs = (): number => Math.min(25, Math.max(5, (now() - since) / 50));
  for (const stopwatch = new Stopwatch(); !(await condition()); await sleep(pollDelayMs())) {
    if (await stopwatch.passed(timeoutMs)) throw new TimingError(`not within ${timeoutMs} ms: ${condition.toString()}`);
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
