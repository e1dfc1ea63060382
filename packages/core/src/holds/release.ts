import type { LocalHandoff } from "../claims/local-handoff.js";
import { LockLostError } from "../errors/errors.js";
import { driftMargin, monotonicNow } from "../time/clock.js";
import { settledWithin } from "../time/delay.js";
import { keepProcessAlive } from "../time/keep-process-alive.js";
import type { Hold } from "./hold.js";
import { addLeftLease } from "./left-leases.js";
import { discardTicket, sendTransfer } from "./ticket-transfer.js";

/**
 * Implements `Lock.release` and, with `end`, `Lock.expireIn`. Only the last handle of a hold gives up the lock: it
 * leaves the lease to expire, hands the claim to a waiter in this process, or releases it. Resolves with false if the
 * hold was lost or the backend did not confirm.
 */
export function releaseHandle(hold: Hold, end?: number): Promise<boolean> {
  const wasLastHandle = hold.removeHandle(end);
  if (hold.keepAlive.loss() !== undefined) return Promise.resolve(false);
  if (!wasLastHandle) return Promise.resolve(true);
  const { keepUntil, handoff, context } = hold;
  if (keepUntil !== undefined && keepUntil > monotonicNow()) return expireAt(hold, keepUntil);
  const shouldHandOff = handoff?.canHandOff === true && context.successors.get(hold.key) !== undefined;
  return shouldHandOff ? handOff(hold, handoff).finally(context.releases.begin()) : release(hold);
}

/** Ends the hold by moving its lease to a ticket. Only the sole handle of the hold may call this. */
export async function releaseToTicket(hold: Hold, ticketId: string, ttlMs: number): Promise<void> {
  const { key, request, tracked, context } = hold;
  hold.removeHandle();
  const deadline = hold.stopRenewing();
  const expiresAt = monotonicNow() + ttlMs;
  const onDone = context.releases.begin();
  // With the holder's own label, waiters would warn about a dead holder once that process has exited.
  const transfer = { toTicket: ticketId, owner: `ticket from ${hold.owner}`, ttl: ttlMs };
  try {
    const token = await sendTransfer(tracked.claim, key, transfer, deadline);
    if (token === undefined) throw new LockLostError(key, "was lost before its ticket was created");
    hold.finishRelease(undefined, expiresAt);
    onDone();
  } catch (error) {
    hold.finishRelease(error);
    const discard = (): Promise<boolean> => discardTicket(context.provider, request, ticketId);
    void discard().then((isDone) => {
      onDone();
      // A ticket can last much longer than an outage.
      return isDone ? undefined : context.releases.retryUntil(expiresAt, discard);
    });
    throw error;
  } finally {
    // After a success this only clears the adapter's state: the claim can no longer affect the lock.
    context.releases.abandon(tracked, request.backendTimeout);
  }
}

/** Hands the claim to the next waiter in this process, or releases it if that is not possible. */
async function handOff(hold: Hold, handoff: LocalHandoff): Promise<boolean> {
  const token = await keepProcessAlive(handoff.next());
  if (hold.keepAlive.loss() !== undefined) return false;
  const successor = hold.context.successors.get(hold.key);
  const start = hold.mode === "exclusive" ? hold.keepAlive.startFor(hold.request.ttl) : undefined;
  if (token === undefined || successor === undefined || start === undefined) return release(hold);
  hold.stopRenewing();
  const grant = { ...start, token, handoff, doubtfulUntil: Number.NEGATIVE_INFINITY };
  const isAccepted = successor.receiveClaim(hold.request, hold.tracked, grant);
  return isAccepted ? hold.finishRelease(undefined) : release(hold);
}

/**
 * Releases the claim. If a claim in this process is waiting and the backend supports it, the same request hands the
 * lock over.
 */
function release(hold: Hold): Promise<boolean> {
  const onDone = hold.context.releases.begin();
  const until = hold.stopRenewing();
  const successor = hold.mode === "exclusive" ? hold.context.successors.get(hold.key) : undefined;
  if (successor === undefined || hold.tracked.claim.handOver === undefined) {
    return hold.tracked.release(until, { background: false }, onDone).then((error) => hold.finishRelease(error));
  }
  const { confirmed, reply } = hold.tracked.handOver(successor.tracked, until, onDone);
  successor.receiveReply(reply);
  return confirmed.then((error) => hold.finishRelease(error));
}

/** Leaves the lease on the backend until the monotonic time `end`. */
async function expireAt(hold: Hold, end: number): Promise<boolean> {
  addLeftLease(hold.key, end);
  const until = hold.stopRenewing();
  const onDone = hold.context.releases.begin();
  // Wait for renewals in flight, because one that took effect later would lengthen the lease again.
  await settledWithin(until - monotonicNow(), hold.keepAlive.unanswered);
  const error = await hold.tracked.expire(end, until, hold.keepAlive.unanswered, onDone);
  const isConfirmed = hold.finishRelease(error, end);
  // A final release frees the claim's local state, and ends the lease in case something lengthened it after all.
  hold.context.releases.abandonAt(end + driftMargin(end - monotonicNow()), hold.tracked, hold.request.backendTimeout);
  return isConfirmed;
}
