import { settledWithin } from "../time/delay.js";

/** A healthy backend confirms a release within this time. */
const maxConfirmationMs = 1_000;

/**
 * Waits up to one second for a release, and keeps the process alive meanwhile. The wait is bounded so that a failing
 * backend cannot delay the result of a task. A slower release continues in the background: an event reports its
 * outcome, and `close` waits for it.
 */
export function awaitConfirmation(release: Promise<unknown>): Promise<void> {
  return settledWithin(maxConfirmationMs, [release]);
}
