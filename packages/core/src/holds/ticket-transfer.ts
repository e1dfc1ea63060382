import type { LockRequest } from "../api/lock-request.js";
import { newClaimId } from "../contract/claim-request.js";
import type { Claim, Transfer } from "../contract/claim.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { LockProvider } from "../contract/provider.js";
import { asLockError, hadNoEffect, isRetryable, LockConfigError } from "../errors/errors.js";
import { backoff, delay } from "../time/delay.js";
import { monotonicNow } from "../time/clock.js";
import type { TimerOptions } from "../time/deadline-timer.js";
import { noReplyError, withDeadline } from "../time/with-deadline.js";

/** Throws `LockConfigError` unless the claim's backend supports tickets. */
export function checkTicketSupport(claim: Claim, key: string): void {
  if (claim.transfer !== undefined) return;
  const backends = 'Redis, MongoDB, SQL with strategy "version", SQLite or memory';
  const message = `The backend of "${key}" does not support tickets. Use ${backends}, without a quorum, a migration or Redisson's layout.`;
  throw new LockConfigError("backend", key, backends, key, undefined, message);
}

/**
 * Wraps the claim so that its `tryAcquire` takes the lock over from a ticket. Resuming thus follows the path of any
 * other single attempt, with its deadlines, its events, and its release after an unknown outcome.
 */
export function resumingClaim(claim: Claim, { key, owner, ttl }: LockRequest, ticketId: string): Claim {
  checkTicketSupport(claim, key);
  const tryAcquire: Claim["tryAcquire"] = async (deadline) =>
    claim.transfer?.({ fromTicket: ticketId, owner, ttl }, deadline);
  return new Proxy(claim, {
    get(target, name) {
      const member: unknown = name === "tryAcquire" ? tryAcquire : Reflect.get(target, name, target);
      return typeof member === "function" ? (member.bind(target) as unknown) : member;
    },
  });
}

/**
 * Sends a transfer, and retries it after retryable errors until `deadline`. A retry is safe because the transfer is
 * idempotent. Rejects only with dlock errors.
 */
export async function sendTransfer(
  claim: Claim,
  key: string,
  transfer: Transfer,
  deadline: number,
  timerOptions: TimerOptions = { background: false },
): Promise<FencingToken | undefined> {
  const startedAt = monotonicNow();
  const send = async (): Promise<FencingToken | undefined> => claim.transfer?.(transfer, deadline);
  let firstUnknown: unknown;
  for (let failures = 0; ; failures++) {
    try {
      return await withDeadline(send, deadline, () => noReplyError(key, startedAt), timerOptions);
    } catch (error) {
      const delayMs = backoff(failures);
      // Keep the first error with an unknown outcome: that attempt may have taken effect even if a later one did not.
      if (firstUnknown === undefined && !hadNoEffect(error)) firstUnknown = error;
      if (!isRetryable(error) || monotonicNow() + delayMs >= deadline) throw asLockError(firstUnknown ?? error, key);
      await delay(delayMs, timerOptions);
    }
  }
}

/** Returns a claim that is used only to send requests about a ticket. */
export function claimForTicket(provider: LockProvider, { key, owner, ttl }: LockRequest): Claim {
  const claim = provider.claim({ key, id: newClaimId(), owner, ttl, mode: "exclusive", limit: 1, join: false });
  checkTicketSupport(claim, key);
  return claim;
}

/**
 * Releases the lock if the ticket holds it. This cleans up after a transfer with an unknown outcome: the caller never
 * received the ticket, so the lock would stay held until the ticket expires. Resolves with false if a later attempt
 * could still succeed, and never rejects.
 */
export async function discardTicket(provider: LockProvider, request: LockRequest, ticketId: string): Promise<boolean> {
  const { key, owner, ttl, backendTimeout } = request;
  try {
    const claim = claimForTicket(provider, request);
    const transfer = { fromTicket: ticketId, owner, ttl };
    await sendTransfer(claim, key, transfer, monotonicNow() + backendTimeout, { background: true });
    await claim.release();
    return true;
  } catch (error) {
    // The caller already has an error about this backend.
    return !isRetryable(error);
  }
}
