import { pollDelay } from "@dlock/core/adapter";
import { maxRetryDelayMs } from "./scripts/lib/waiters.js";
import type { TryRefusal } from "./scripts/try-reply.js";

/** When a lease expires, each waiter gives every waiter ahead of it this long to take the lock first. */
const staggerMs = 250;

/** Returns how many milliseconds a refused claim waits before it retries, unless it is notified sooner. */
export function retryDelay({ pttl, rank, polling, publishFailure, foreign, unconfirmed }: TryRefusal): number {
  const expiryMs = pttl >= 0 ? pttl + 1 : maxRetryDelayMs;
  const maxDelayMs = maxRetryDelayMs * (0.5 + Math.random() / 2);
  const pollAfter = (ms: number) => Math.min(pollDelay(ms * (1 + Math.random())), maxDelayMs);
  if (pttl === -2) return pollAfter(20);
  if (polling || (publishFailure !== "" && rank >= 0)) return pollAfter(Math.min(1_000, 20 * (rank + 1)));
  // Another library sends no notification when it releases the lock, so the head of the queue must poll.
  if (foreign && rank === 0) return pollAfter(20);
  if (unconfirmed) return Math.min(expiryMs, maxDelayMs);
  // A queued claim retries after the lease expires even if it is not first, because the waiters ahead of it may have
  // crashed.
  return rank < 0 ? 50 + Math.random() * 50 : Math.min(expiryMs + rank * staggerMs, maxDelayMs);
}
