import { pollDelay } from "@dlock/core/adapter";
import { longestWait } from "./scripts/lib/hand-over.js";
import type { TryRefusal } from "./scripts/try-reply.js";

/** ms for which a waiter lets the one before it ask for a lease that has ended. */
const patience = 250;

/** Returns the ms after which a refused claim asks again if no message comes before. */
export function retryDelay({ pttl, rank, polling, silence, foreign, unconfirmed }: TryRefusal): number {
  const expiry = pttl >= 0 ? pttl + 1 : longestWait;
  const longest = longestWait * (0.5 + Math.random() / 2);
  const pollAfter = (ms: number) => Math.min(pollDelay(ms * (1 + Math.random())), longest);
  if (pttl === -2) return pollAfter(20);
  if (polling || (silence !== "" && rank >= 0)) return pollAfter(Math.min(1_000, 20 * (rank + 1)));
  // Nobody notifies the first in the queue when another library releases the lock.
  if (foreign && rank === 0) return pollAfter(20);
  if (unconfirmed) return Math.min(expiry, longest);
  // Those before it may have died.
  return rank < 0 ? 50 + Math.random() * 50 : Math.min(expiry + rank * patience, longest);
}
