import { asLockError, hadNoEffect, isRetryable } from "../errors/errors.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import { monotonicNow } from "../time/clock.js";
import type { Waiter } from "./waiter.js";

/** Asks once for a waiter, without a place in any queue, and again if the connection broke under the question. Never rejects. */
export async function tryOnce(holds: HoldRegistry, waiter: Waiter): Promise<void> {
  const { request } = waiter;
  const deadline = monotonicNow() + request.backendTimeout;
  let isDoubtful = false;
  try {
    const claim = holds.open(request, { join: false });
    const left = (took: boolean) => took || holds.releases.abandon(claim, request.backendTimeout);
    waiter.servedBy(() => holds.notFree(request, claim.claim.holder), left);
    const grant = await claim.tryAcquireAfresh(deadline).catch((error: unknown) => {
      // A connection that nobody used for long may be dead, which only a request finds out: the next one takes another connection.
      if (!waiter.waiting || !isRetryable(error) || hadNoEffect(error) || monotonicNow() >= deadline) throw error;
      isDoubtful = true;
      holds.reportFailure(request, error);
      return claim.tryAcquireAfresh(deadline).catch(() => {
        // Whatever the second answer is: the first attempt may have taken the lock.
        throw error;
      });
    });
    if (grant === undefined) {
      waiter.reportContended(holds.emitter);
      // Nothing was taken and no place kept: there is nothing to give up.
      if (!isDoubtful) waiter.left = undefined;
      waiter.refuse();
    } else {
      claim.checkCertain(grant);
      waiter.take(() => holds.grant(request, claim, grant));
    }
  } catch (error) {
    waiter.fail(asLockError(error, request.key));
  }
}
