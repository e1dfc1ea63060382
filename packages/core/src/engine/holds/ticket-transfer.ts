import type { LockRequest } from "../../api/lock-request.js";
import type { Claim, Transfer } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import type { LockProvider } from "../../contract/provider.js";
import { isRetryable } from "../../errors/classify.js";
import { LockConfigError } from "../../errors/config-error.js";
import { monotonicNow } from "../../time/clock.js";
import { type RetryOptions, withRetries } from "../../time/with-retries.js";
import { plainClaim } from "./claim-factory.js";

/** The ticket to which a lock moves. A lock under an id is stored as a ticket whose id derives from the caller's. */
export interface TicketTarget {
  readonly ticketId: string;
  readonly owner: string;
  readonly ttlMs: number;
  /**
   * True if no other call knows the id yet. Only then may an unconfirmed ticket be discarded in the background. With
   * any other id, that could free a lock that a later call has acquired.
   */
  readonly isSecret: boolean;
}

/** Leaves room for a label's start within the 1,024 bytes that every backend stores. */
const maxOwnerLength = 320;

/** A ticket outlives its process, so the holder's own label would mislead whoever inspects the lock. */
export function ticketLabel(owner: string, kind = "ticket"): string {
  return `${kind} from ${owner.slice(0, maxOwnerLength).toWellFormed()}`;
}

/** Throws `LockConfigError` unless the claim's backend supports tickets. */
export function checkTicketSupport(claim: Claim, key: string): void {
  if (claim.transfer !== undefined) return;
  const backends = 'Redis, MongoDB, SQL with strategy "version", SQLite or memory';
  const message = `The backend of "${key}" does not support tickets or locks under an id. Use ${backends}, without a quorum, a migration or Redisson's layout.`;
  throw new LockConfigError({ field: "backend", value: key, accepted: backends, key, message });
}

/** Sends a transfer with retries, which are safe because a claim recognizes its own earlier transfer. */
export function sendTransfer(
  claim: Claim,
  transfer: Transfer,
  options: RetryOptions,
): Promise<FencingToken | undefined> {
  return withRetries(async () => claim.transfer?.(transfer, options.deadline), options);
}

/**
 * Returns a function that releases the lock if the ticket holds it. This cleans up after a transfer with an unknown
 * outcome: the caller never received the ticket, so the lock would stay held until the ticket expires. The function
 * resolves with false if a later call could still succeed, and never rejects.
 */
export function ticketCleanup(provider: LockProvider, request: LockRequest, ticketId: string): () => Promise<boolean> {
  const { key, owner, ttl, backendTimeout } = request;
  // All calls share one claim, because an earlier call may have moved the lock to it.
  let claim: Claim | undefined;
  return async () => {
    try {
      claim ??= plainClaim(provider, request);
      const deadline = monotonicNow() + backendTimeout;
      await sendTransfer(claim, { fromTicket: ticketId, owner, ttl }, { key, deadline, background: true });
      await claim.release();
      return true;
    } catch (error) {
      // The caller already has an error about this backend.
      return !isRetryable(error);
    }
  };
}
