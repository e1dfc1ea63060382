import { judge, Stopwatch } from "@dlock/conformance";

/** ms by which each time in such a test may be disturbed on a quiet machine. */
const tolerance = 100;

/**
 * Returns the body of a test that is about times in which the machine has to keep up. `run` gets the factor by which they must be longer
 * than on a quiet machine, and runs again with a larger one if the machine stood still: see `judge`.
 */
export function paced<Context extends { readonly task: { readonly name: string } }>(
  run: (pace: number, context: Context) => Promise<void>,
): (context: Context) => Promise<void> {
  return (context) => judge(tolerance, context.task.name, (pace) => run(pace, context));
}

/** Returns monotonic time in ms, the clock of the deadlines in core's contract. */
export function now(): number {
  return performance.now();
}

/** Resolves after `ms`. Use it to outlast something, such as a ttl, never in the hope that something has happened by then. */
export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Returns a deadline for a call: the moment in `ms` from now. */
export function soon(ms = 5_000): number {
  return now() + ms;
}

/**
 * Resolves when the condition is true; asks every few ms. Rejects after `ms`, of which the time in which the machine stood still is no
 * part.
 */
export async function until(condition: () => boolean | Promise<boolean>, ms = 30_000): Promise<void> {
  const since = now();
  // A condition often asks a server. In a long wait that is work for nothing, which all other tests pay for.
  const pause = (): number => Math.min(25, Math.max(5, (now() - since) / 50));
  for (const watch = new Stopwatch(); !(await condition()); await sleep(pause())) {
    if (await watch.passed(ms)) throw new Error(`not within ${ms} ms: ${condition.toString()}`);
  }
}

/** Resolves with the ms until the promise resolves, without the time in which the machine stood still. Rejects like the promise. */
export async function took(promise: Promise<unknown>): Promise<number> {
  const watch = new Stopwatch();
  await promise;
  return await watch.elapsed();
}

/** Resolves with true if the promise has not settled after `ms`. */
export async function staysPending(promise: Promise<unknown>, ms: number): Promise<boolean> {
  const settled = promise.then(
    () => false,
    () => false,
  );
  return Promise.race([settled, sleep(ms).then(() => true)]);
}
