import { type ClaimRequest, limitConflict } from "../contract/claim-request.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { DeadlineTimer } from "../time/deadline-timer.js";

/** The `expires` value of a queue entry whose claim has not been woken yet. */
export const notWoken: number = Number.POSITIVE_INFINITY;

interface MemoryHold {
  request: ClaimRequest;
  readonly token: FencingToken;
  /** Unix time in milliseconds, like `expires`. */
  readonly since: number;
  expires: number;
  revoked: boolean;
}

interface QueueEntry {
  readonly request: ClaimRequest;
  wake: () => void;
  /** The Unix time in milliseconds by which the woken claim must acquire the lock, or `notWoken`. */
  expires: number;
}

/** The holders and waiters of one key. */
export interface KeyState {
  /** Keyed by claim ID, in the order in which the holds were granted. */
  readonly holds: Map<string, MemoryHold>;
  /** Keyed by claim ID, in FIFO order. The entries that have been woken are always at the front. */
  readonly queue: Map<string, QueueEntry>;
  /** Fires when a hold or a woken entry expires, to wake the next waiters. Created when the first waiter arrives. */
  expiryTimer: DeadlineTimer | undefined;
}

/** Summarizes the requests ahead of a claim, to decide whether the claim can hold the lock together with them. */
class RequestsAhead {
  #count = 0;
  #allShared = true;

  add({ mode }: ClaimRequest): void {
    this.#count += 1;
    this.#allShared &&= mode === "shared";
  }

  /** A shared request is compatible only with shared requests. Any other request needs room under its limit. */
  canShareWith({ mode, limit }: ClaimRequest): boolean {
    return mode === "shared" ? this.#allShared : this.#count < limit;
  }
}

/** Yields the entries at the head of the queue that can all acquire the lock now. */
export function* grantableEntries({ holds, queue }: KeyState): Generator<[id: string, entry: QueueEntry]> {
  const ahead = new RequestsAhead();
  for (const { request } of holds.values()) ahead.add(request);
  for (const entry of queue) {
    if (!ahead.canShareWith(entry[1].request)) return;
    yield entry;
    ahead.add(entry[1].request);
  }
}

/**
 * True if the claim is compatible with all holders and all waiters ahead of it. A claim that is not queued counts as
 * last.
 */
export function canAcquire({ holds, queue }: KeyState, id: string, incoming: ClaimRequest): boolean {
  if (holds.size === 0 && queue.size === 0) return true;
  const ahead = new RequestsAhead();
  for (const { request } of holds.values()) ahead.add(request);
  for (const [queuedId, { request }] of queue) {
    if (queuedId === id || !ahead.canShareWith(incoming)) break;
    ahead.add(request);
  }
  return ahead.canShareWith(incoming);
}

/** Throws `LockConfigError` if the key is already in use with a different limit. */
export function checkLimit({ holds, queue }: KeyState, incoming: ClaimRequest): void {
  // All holders and waiters have the same limit, so checking one is enough.
  const [existing] = holds.size > 0 ? holds.values() : queue.values();
  if (existing !== undefined && existing.request.limit !== incoming.limit) {
    throw limitConflict(incoming, existing.request.limit);
  }
}

/** Removes the holds and queue entries that have expired at `now`, a Unix time in milliseconds. */
export function removeExpired({ holds, queue }: KeyState, now: number): void {
  for (const [id, { expires }] of holds) {
    if (expires <= now) holds.delete(id);
  }
  for (const [id, { expires }] of queue) {
    if (expires === notWoken) return;
    if (expires <= now) queue.delete(id);
  }
}

/** Returns the Unix time in milliseconds at which the next hold or queue entry expires, or `Infinity` if none does. */
export function nextExpiry({ holds, queue }: KeyState): number {
  let next = Number.POSITIVE_INFINITY;
  for (const { expires } of holds.values()) next = Math.min(next, expires);
  for (const { expires } of queue.values()) {
    if (expires === notWoken) break;
    next = Math.min(next, expires);
  }
  return next;
}
