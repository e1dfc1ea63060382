import type { LockRequest } from "../../api/lock-request.js";
import type { Severity } from "../../api/severity.js";
import type { ProviderNotice } from "../../contract/provider.js";
import type { Hold } from "../holds/hold.js";

/** How long a caller waits before the holder is first looked up. The interval doubles after that. */
export const longWaitMs = 1_000;
/** In a busy process, only the length of a hold suggests that its `release()` is missing. */
const forgottenAfterMs = 60_000;

/**
 * Rates a wait of `blockedMs` for a hold of the same process, or returns `undefined` if it is ordinary. Only an idle
 * process is evidence of a deadlock, because in a busy one the holder may still be working.
 */
export function deadlockSeverity(
  { isLent }: Hold,
  { ttl, limit }: LockRequest,
  blockedMs: number,
  isIdle: () => boolean,
): Severity | undefined {
  const isLong = blockedMs >= 2 * ttl;
  const isSuspect = isLong || (isLent && blockedMs >= longWaitMs);
  if (isSuspect && isIdle()) return "critical";
  if (!isLong) return undefined;
  // Queueing behind long tasks is what a semaphore is for.
  if (limit > 1) return isLent ? "info" : undefined;
  return isLent && blockedMs >= forgottenAfterMs ? "warning" : "info";
}

/** Returns the time until a wait should be rated again: at its next threshold, or when its length has doubled. */
export function timeUntilNextCheck(blockedMs: number, ttl: number): number {
  const thresholds = [Math.max(longWaitMs, 2 * blockedMs), longWaitMs, 2 * ttl, forgottenAfterMs];
  return Math.min(...thresholds.filter((ms) => ms > blockedMs)) - blockedMs;
}

/** Creates the warning for a call that has been waiting for a hold of its own process. */
export function selfDeadlockWarning({ key, owner, isLent }: Hold, waited: number, severity: Severity): ProviderNotice {
  const message = `A call has waited ${Math.round(waited)} ms for "${key}", which "${owner}" holds in the same process`;
  const remedy = isLent
    ? "is a release() missing? withLock releases automatically."
    : "is the holder waiting for that call?";
  return { code: "SELF_DEADLOCK", severity, message: `${message}: ${remedy}`, key };
}
