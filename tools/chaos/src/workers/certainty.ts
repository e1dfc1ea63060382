import type { Lock } from "@dlock/core";

/**
 * Returns for how many ms the hold is certain from now on, or undefined if it is lost. This is the largest margin that `throwIfLost`
 * accepts, at most `most`.
 */
export function certainty(lock: Lock, most: number): number | undefined {
  if (!passes(lock, 0)) return undefined;
  let [lower, upper] = [0, Math.ceil(most) + 1];
  // Errors are expensive, so the search begins around what the lock says itself.
  const said = Math.min(Math.floor(certainFor(lock)), upper - 1);
  if (passes(lock, said)) lower = said;
  if (!passes(lock, said + 1)) upper = said + 1;
  while (upper - lower > 1) {
    const middle = Math.floor((lower + upper) / 2);
    if (passes(lock, middle)) lower = middle;
    else upper = middle;
  }
  return lower;
}

/** Returns true if less than half of the ttl is certain: the hold is not renewed in time, and its holder may soon have to notice a loss. */
export function isEnding(lock: Lock): boolean {
  return certainFor(lock) < lock.ttl / 2;
}

/** The first release does not say it. */
function certainFor(lock: Partial<Lock>): number {
  return lock.certainFor?.() ?? 0;
}

function passes(lock: Lock, margin: number): boolean {
  // Many errors are made here, and nobody reads their stack traces.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    lock.throwIfLost(margin);
    return true;
  } catch {
    return false;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
