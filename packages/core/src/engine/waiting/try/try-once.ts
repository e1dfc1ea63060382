import type { Admission } from "../../admission/admission.js";
import type { Slot } from "../../admission/slot.js";
import { timeoutError } from "../../../api/timeout-error.js";
import type { Claim } from "../../../contract/claim.js";
import { asLockError, hadNoEffect, isRetryable } from "../../../errors/classify.js";
import type { HoldRegistry } from "../../holds/hold-registry.js";
import { monotonicNow } from "../../../time/clock.js";
import { notePause } from "../../../time/pause.js";
import { sendAttempt, serve } from "../attempt.js";
import type { Waiter } from "../waiter.js";

/** Prepares the attempts of a call that joins no queue, without sending anything. */
export interface TryRoutine {
  (holds: HoldRegistry, waiter: Waiter, admission: Admission): PreparedTry;
  /** Allows one more try if the call may have missed a free key. A recipe's routine decides that for itself. */
  readonly mayTryAgain?: boolean;
}

export interface PreparedTry {
  /** The monotonic time until which the call may wait in the backlog. Default: no limit. */
  readonly deadline?: number;
  /** Sends the first request, and later settles the waiter. */
  start(slot: Slot): void;
}

/** Returns the routine for a single attempt, which uses the given claim or else a new one. */
export function singleTry(claim?: Claim): TryRoutine {
  return (holds, waiter, admission) => ({
    start(slot) {
      void tryOnce(holds, waiter, admission, slot, claim);
    },
  });
}

/** Retries once if the outcome of the request is unknown. Never rejects. */
async function tryOnce(
  holds: HoldRegistry,
  waiter: Waiter,
  admission: Admission,
  slot: Slot,
  given?: Claim,
): Promise<void> {
  const { request } = waiter;
  const deadline = monotonicNow() + request.backendTimeout;
  let isUncertain = false;
  try {
    const claim = holds.claims.open(request, { join: false, given });
    const onSettled = (didAcquire: boolean): void => {
      if (!didAcquire) void holds.releases.abandon(claim, request.backendTimeout);
    };
    waiter.setCallbacks(
      () => timeoutError(request, { holder: claim.claim.holder ?? holds.ownerOf(request.key) }),
      onSettled,
    );
    const send = () => sendAttempt(claim, deadline, admission, slot, waiter);
    const grant = await send().catch((error: unknown) => {
      // A long-idle connection may be dead, which only a request reveals. The retry uses another connection.
      const shouldRetry = waiter.isWaiting && isRetryable(error) && !hadNoEffect(error) && monotonicNow() < deadline;
      if (!shouldRetry) throw error;
      isUncertain = true;
      holds.claims.reportFailure(request, error);
      return send().catch(() => {
        // Report the first error, because the first attempt may have acquired the lock, regardless of how the retry
        // failed.
        throw error;
      });
    });
    if (grant === undefined) refuseTry(waiter, isUncertain);
    else serve(holds, claim, grant, [waiter]);
  } catch (error) {
    waiter.fail(notePause(asLockError(error, request.key), deadline));
    admission.free(slot);
  }
}

/** Settles a try that found the lock held. `isUncertain` means that one of its requests had an unknown outcome. */
export function refuseTry(waiter: Waiter, isUncertain: boolean): void {
  waiter.reportContended();
  // After clear refusals, the claim has no hold and no queue entry, so it needs no release.
  if (!isUncertain) waiter.onSettled = undefined;
  waiter.refuse();
}
