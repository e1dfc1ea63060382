import { checkLockRequest, type LockRequest } from "../api/lock-request.js";
import type { Lock } from "../api/lock.js";
import type { Locks } from "../api/locks.js";
import type { TryOptions } from "../api/options.js";
import { ScopedLocks } from "../client/scoped-locks.js";
import { checkFields, checkTtl } from "../contract/check.js";
import { newClaimId } from "../contract/claim-request.js";
import { checkKey } from "../contract/text.js";
import { LockConfigError } from "../errors/errors.js";
import { LockHandle } from "../holds/lock-handle.js";
import { claimForTicket, sendTransfer } from "../holds/ticket-transfer.js";
import { monotonicNow } from "../time/clock.js";
import type { LockCoordinator } from "../waiting/lock-coordinator.js";

/** The options of `resumeTicket`. They apply to the resumed lock, as they do in `tryAcquire`. */
export type ResumeOptions = Pick<
  TryOptions,
  "ttl" | "autoRenew" | "maxHold" | "backendTimeout" | "owner" | "warnInTransaction"
>;

/** The options of `createTicket` and `extendTicket`. */
export interface TicketOptions {
  /** How long the ticket keeps the lock, in milliseconds from now. Nothing renews a ticket automatically. */
  readonly ttl: number;
}

const resumeFields = ["ttl", "autoRenew", "maxHold", "backendTimeout", "owner", "warnInTransaction"];
/** The id comes last and has a fixed length, so that a truncated ticket is malformed instead of naming another key. */
const ticketPattern = /^dlock-ticket1\.([\w-]+)\.([\da-f]{32})$/;

/**
 * Exchanges an exclusive lock for a ticket: a string with which any process on the same backend can resume the lock.
 * The lock stays held for `ttl` milliseconds, even if this process exits. The `Lock` object is no longer usable, and
 * releasing it does nothing.
 *
 * Rejects with `LockConfigError`, and keeps the lock, if the backend has no tickets or the lock is shared, a permit
 * or re-entered. Rejects with `LockLostError` if the lock was lost, and with `LockBackendError` if the backend fails;
 * the lock is then released in the background.
 *
 * @example
 * ```ts
 * import { createTicket } from "@dlock/core/recipes";
 *
 * const lock = await locks.acquire("order:42");
 * const ticket = await createTicket(lock, { ttl: 60_000 });
 * console.log(JSON.stringify({ orderId: 42, ticket }));
 * ```
 */
export async function createTicket(lock: Lock, options: TicketOptions): Promise<string> {
  if (!(lock instanceof LockHandle)) throw new LockConfigError("lock", lock, "a lock that dlock returned");
  const ttl = checkTicketTtl(options, lock.key);
  const ticketId = newClaimId().replaceAll("-", "");
  await lock.transferToTicket(ticketId, ttl);
  return `dlock-ticket1.${Buffer.from(lock.key).toString("base64url")}.${ticketId}`;
}

/**
 * Turns a ticket back into an ordinary lock, with a larger fencing token. This consumes the ticket atomically: if
 * several processes resume it, at most one gets the lock.
 *
 * Resolves with `undefined` if the ticket has expired, was already used, or comes from another backend. Rejects with
 * `LockConfigError` if it is malformed or its key is outside the prefix of `locks`. After a `LockBackendError` the
 * caller does not hold the lock, and the ticket may or may not have been consumed.
 *
 * @example
 * ```ts
 * import { resumeTicket } from "@dlock/core/recipes";
 *
 * async function ship(ticket: string): Promise<void> {
 *   await using lock = await resumeTicket(locks, ticket);
 *   if (!lock) return; // The job was delivered twice, or too late.
 *   console.log(`Shipping with fencing token ${lock.fencingToken}`);
 * }
 * ```
 */
export async function resumeTicket(
  locks: Locks,
  ticket: string,
  options: ResumeOptions = {},
): Promise<Lock | undefined> {
  checkFields("options", options, resumeFields);
  const { coordinator, request, ticketId } = openTicket(locks, ticket, options);
  return coordinator.acquire({ ...request, ticketId });
}

/**
 * Makes a ticket last for at least `ttl` milliseconds from now, without consuming it. Resolves with false where
 * `resumeTicket` would resolve with `undefined`.
 *
 * @example
 * ```ts
 * import { extendTicket } from "@dlock/core/recipes";
 *
 * async function postpone(ticket: string): Promise<void> {
 *   if (!(await extendTicket(locks, ticket, { ttl: 60_000 }))) throw new Error("The reservation has expired.");
 * }
 * ```
 */
export async function extendTicket(locks: Locks, ticket: string, options: TicketOptions): Promise<boolean> {
  const { coordinator, request, ticketId } = openTicket(locks, ticket, {});
  const { key, owner, backendTimeout } = request;
  const transfer = { fromTicket: ticketId, toTicket: ticketId, owner, ttl: checkTicketTtl(options, key) };
  coordinator.checkOpen(key);
  const claim = claimForTicket(coordinator.provider, request);
  return (await sendTransfer(claim, key, transfer, monotonicNow() + backendTimeout)) !== undefined;
}

/**
 * Consumes a ticket and releases its lock. Resolves with false, and changes nothing, where `resumeTicket` would
 * resolve with `undefined`.
 *
 * @example
 * ```ts
 * import { releaseTicket } from "@dlock/core/recipes";
 *
 * async function cancel(ticket: string): Promise<void> {
 *   await releaseTicket(locks, ticket);
 * }
 * ```
 */
export async function releaseTicket(locks: Locks, ticket: string): Promise<boolean> {
  const lock = await resumeTicket(locks, ticket);
  await lock?.[Symbol.asyncDispose]();
  return lock !== undefined;
}

function checkTicketTtl(options: TicketOptions, key: string): number {
  if (options === undefined) throw new LockConfigError("options", options, "{ ttl }, in milliseconds", key);
  checkFields("options", options, ["ttl"]);
  return checkTtl(options.ttl, key);
}

interface OpenedTicket {
  readonly coordinator: LockCoordinator;
  readonly request: LockRequest;
  readonly ticketId: string;
}

function openTicket(locks: Locks, ticket: string, options: ResumeOptions): OpenedTicket {
  const scope = ScopedLocks.scopeOf(locks);
  if (scope === undefined) throw new LockConfigError("locks", locks, "the result of createLocks or of its prefixed()");
  const { coordinator, defaults, prefix } = scope;
  const { key, ticketId } = parseTicket(ticket);
  // A prefix confines its users to their own keys, so a ticket must not lead out of it.
  if (!key.startsWith(prefix)) {
    const message = `The ticket is for "${key}", which is outside the prefix "${prefix}" of these locks. Resume it with the prefix that created it.`;
    throw new LockConfigError("ticket", key, `a key that starts with "${prefix}"`, key, undefined, message);
  }
  return { coordinator, request: checkLockRequest(key, options, defaults, true), ticketId };
}

function parseTicket(ticket: unknown): { readonly key: string; readonly ticketId: string } {
  const [, encodedKey = "", ticketId] = (typeof ticket === "string" && ticketPattern.exec(ticket)) || [];
  const key = Buffer.from(encodedKey, "base64url").toString();
  if (ticketId !== undefined && Buffer.from(key).toString("base64url") === encodedKey) {
    return { key: checkKey(key, "ticket"), ticketId };
  }
  // The value is left out, because a slightly damaged ticket still gives access to its lock.
  const message = "The ticket is malformed. Pass the string that createTicket returned, unchanged.";
  throw new LockConfigError(
    "ticket",
    typeof ticket,
    "a string that createTicket returned",
    undefined,
    undefined,
    message,
  );
}
