import { isLockError } from "@dlock/core";
import { now } from "./clock.js";
import { isTimingFailure, TimingError } from "./timing-error.js";

const beatMs = 50;

/** Says that a short hold expired before the test could use it, so that the run has shown nothing. */
class HoldRanOutError extends TimingError {}

/** States a premise of the test. Call it with the measured time, before any assertion that presumes the hold. */
export function assumeHoldLasted(hasLasted: boolean, message: string): void {
  if (!hasLasted) throw new HoldRanOutError(message);
}

/**
 * Makes a request of a claim with a short ttl. An adapter may give up on a reply once it comes too late for that ttl,
 * so an error after such a wait says nothing about the adapter.
 */
export async function withShortTtl<Value>(ttlMs: number, request: () => Promise<Value>): Promise<Value> {
  const sentAt = now();
  try {
    return await request();
  } catch (error) {
    assumeHoldLasted(now() - sentAt < ttlMs / 2, `the hold ran out while a request waited: ${String(error)}`);
    throw error;
  }
}

/**
 * Returns true if the error says that a short ttl ran out and that its holder knew, which a longer ttl cures on any
 * machine. That includes an overdue reply, because a client waits for a reply only as long as its hold lasts.
 *
 * `wasPaused` says that this process stood still for long enough to miss its renewals. Core may then read a refusal
 * before its own timer fires, and report the expiry as a hold that the backend ended.
 */
export function hasHoldRunOut(error: unknown, wasPaused: boolean): boolean {
  if (error instanceof HoldRanOutError) return true;
  if (isLockError(error, "LOCK_LOST") && (wasPaused || error.message.includes("the renew deadline is"))) return true;
  return isLockError(error) && error.code !== "LOCK_TIMEOUT" && isTimingFailure(error);
}

/** Measures the longest time for which this event loop did not run. */
export class PauseMeter {
  #lastBeatAt = now();
  #longestMs = 0;
  readonly #timer = setInterval(() => {
    this.#longestMs = this.longestMs;
    this.#lastBeatAt = now();
  }, beatMs);

  get longestMs(): number {
    return Math.max(this.#longestMs, now() - this.#lastBeatAt - beatMs);
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
