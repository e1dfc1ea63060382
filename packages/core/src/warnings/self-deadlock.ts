import cluster from "node:cluster";
import type { ProviderNotice } from "../contract/provider.js";
import type { Hold } from "../holds/hold.js";

/** How long a caller waits before the holder is first looked up. The interval doubles after that. */
export const longWaitMs = 1_000;

/**
 * Returns how long a call must have waited for a hold of its own process before a deadlock is suspected. A lock from
 * `acquire` is suspect early, because its `release()` may be missing. The threshold is twice the ttl for `withLock`,
 * which releases automatically, and in servers, where concurrent requests routinely wait for each other.
 */
export function suspicionThresholdMs({ isLent }: Hold, ttl: number): number {
  return isLent && !isServer() ? Math.min(2 * ttl, longWaitMs) : 2 * ttl;
}

function isServer(): boolean {
  return cluster.isWorker || process.getActiveResourcesInfo().includes("TCPServerWrap");
}

/** Creates the warning for a call that has been waiting for a hold of its own process. */
export function selfDeadlockWarning({ key, owner, isLent }: Hold, waited: number): ProviderNotice {
  const message = `A call has waited ${Math.round(waited)} ms for "${key}", which "${owner}" holds in the same process`;
  const remedy = isLent
    ? "is a release() missing? withLock releases automatically."
    : "is the holder waiting for that call?";
  return { code: "SELF_DEADLOCK", message: `${message}: ${remedy}`, key };
}
