import type { ClaimRequest } from "../contract/claim-request.js";
import type { Transfer } from "../contract/claim.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { LockStatus } from "../contract/lock-status.js";
import { TransientMap } from "../collections/transient-map.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { admitted, checkLimit, type KeyState, mayEnter, nextExpiry, notCalled, removeExpired } from "./key-state.js";
import { TokenCounter } from "./token-counter.js";

// ms in which a claim that was woken has to take the lock. One that does not is stopped or gone: the next one is woken.
const claimWindow = 1_000;
/** ms between two searches for dead holders, at least. */
const shortestSweep = 100;

/** The state that memory providers share, as a server would keep it: every method is one atomic step. */
export class MemoryStore {
  readonly #keys = new TransientMap<string, KeyState>();
  readonly #now: () => number;
  readonly #tokens = new TokenCounter();
  /** One for all keys that nobody waits for: most holds are over long before their time. */
  readonly #sweeper = new DeadlineTimer(() => this.#sweep(), { background: true });
  /** ms since 1970 */
  #nextSweep = Number.POSITIVE_INFINITY;

  /** `now` returns ms since 1970: the clock of leases and tokens. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Takes the lock, or starts the lease anew for a claim that holds it. Returns `undefined` when it is not free. */
  tryAcquire(request: ClaimRequest): FencingToken | undefined {
    const { key, id } = request;
    const now = this.#now();
    const state = this.#state(key);
    const place = state.queue.get(id);
    // A claim that was woken has come, however late.
    if (place !== undefined && place.calledUntil !== notCalled) place.calledUntil = now + claimWindow;
    removeExpired(state, now);
    checkLimit(state, request);
    let mine = state.holds.get(id);
    if (mine === undefined && mayEnter(state, id, request)) {
      state.queue.delete(id);
      mine = { request, token: this.#tokens.next(key, now), since: now, expires: 0, revoked: false };
      state.holds.set(id, mine);
    }
    if (mine !== undefined) mine.expires = now + request.ttl;
    else if (request.join && place === undefined) {
      state.queue.set(id, { request, wake: () => {}, calledUntil: notCalled });
    }
    this.#wakeNext(key, state, now);
    return mine?.token;
  }

  /** Returns the label of the first holder. */
  holderOf(key: string): string | undefined {
    const [first] = this.#keys.get(key)?.holds.values() ?? [];
    return first?.request.owner;
  }

  /**
   * Calls `wake` when the claim may take the lock, at once if it may now or has no place. Returns a function that
   * cancels this.
   */
  awaitTurn({ key, id }: ClaimRequest, wake: () => void): () => void {
    const state = this.#keys.get(key);
    const place = state?.queue.get(id);
    if (state === undefined || place === undefined || mayEnter(state, id, place.request)) wake();
    else place.wake = wake;
    return () => {
      if (place?.wake === wake) place.wake = () => {};
    };
  }

  /** Restarts the lease at `ttl` ms. This method and the next two return false for a claim that does not hold the lock. */
  renew({ key, id }: ClaimRequest, ttl: number): boolean {
    return this.#change(key, ({ holds }, now) => {
      const mine = holds.get(id);
      if (mine === undefined || mine.revoked) return false;
      mine.expires = now + ttl;
      return true;
    });
  }

  downgrade({ key, id }: ClaimRequest): boolean {
    return this.#change(key, ({ holds }) => {
      const mine = holds.get(id);
      if (mine !== undefined) mine.request = { ...mine.request, mode: "shared" };
      return mine !== undefined;
    });
  }

  raise({ key, id }: ClaimRequest, floor: FencingToken): boolean {
    return this.#change(key, ({ holds }, now) => {
      const held = holds.has(id);
      if (held) this.#tokens.raise(key, floor, now);
      return held;
    });
  }

  /** Implements `Claim.transfer`. */
  transfer(request: ClaimRequest, { fromTicket, toTicket, owner, ttl }: Transfer): FencingToken | undefined {
    const sourceId = fromTicket === undefined ? request.id : `ticket/${fromTicket}`;
    const targetId = toTicket === undefined ? request.id : `ticket/${toTicket}`;
    return this.#change(request.key, ({ holds }, now) => {
      const current = holds.get(targetId) ?? holds.get(sourceId);
      if (current === undefined || current.revoked) return undefined;
      if (holds.has(targetId)) {
        current.expires = Math.max(current.expires, now + ttl);
        return current.token;
      }
      const token = this.#tokens.next(request.key, now);
      const target = { ...request, id: targetId, owner };
      holds.delete(sourceId);
      holds.set(targetId, { request: target, token, since: now, expires: now + ttl, revoked: false });
      return token;
    });
  }

  /** Removes the hold or the place of the claim. */
  release({ key, id }: ClaimRequest): void {
    this.#change(key, ({ holds, queue }) => {
      holds.delete(id);
      queue.delete(id);
    });
  }

  /** Removes all holds of the key. Returns false when there was none. */
  forceRelease(key: string): boolean {
    return this.#change(key, ({ holds }) => {
      const held = holds.size > 0;
      holds.clear();
      return held;
    });
  }

  /** Lets the hold with this token be renewed no more. */
  revoke(key: string, token: FencingToken): void {
    for (const hold of this.#keys.get(key)?.holds.values() ?? []) hold.revoked ||= hold.token === token;
  }

  isRevoked({ key, id }: ClaimRequest): boolean {
    return this.#keys.get(key)?.holds.get(id)?.revoked === true;
  }

  /** Removes the hold with this token. */
  evict(key: string, token: FencingToken): void {
    this.#change(key, ({ holds }) => {
      for (const [id, hold] of holds) if (hold.token === token) holds.delete(id);
    });
  }

  inspect(key: string): LockStatus {
    const state = this.#keys.get(key);
    if (state === undefined) return { key, holders: [], waiters: [] };
    removeExpired(state, this.#now());
    const holders = [...state.holds.values()].map(({ request, token, since, expires }) => ({
      ...label(request),
      fencingToken: token,
      since: Math.floor(since),
      expiresIn: expires - this.#now(),
    }));
    return { key, holders, waiters: [...state.queue.values()].map(({ request }) => label(request)) };
  }

  /** The keys that have a holder or a waiter. */
  get keys(): readonly string[] {
    return this.#keys.entries().map(([key]) => key);
  }

  /** The number of those keys. */
  get size(): number {
    return this.#keys.size;
  }

  #state(key: string): KeyState {
    const found = this.#keys.get(key);
    if (found) return found;
    const state: KeyState = { holds: new Map(), queue: new Map(), watch: undefined };
    this.#keys.set(key, state);
    return state;
  }

  #change<Result>(key: string, change: (state: KeyState, now: number) => Result): Result {
    const state = this.#state(key);
    const now = this.#now();
    removeExpired(state, now);
    const result = change(state, now);
    this.#wakeNext(key, state, now);
    return result;
  }

  /**
   * Wakes all at the head of the queue that may take the lock now, and sets a timer for the next time at which that may
   * change.
   */
  #wakeNext(key: string, state: KeyState, now: number): void {
    const { holds, queue } = state;
    if (queue.size === 0) {
      state.watch?.clear();
      if (holds.size === 0) this.#forget(key);
      else this.#sweepAt(nextExpiry(state), now);
      return;
    }
    for (const [, place] of admitted(state)) {
      if (place.calledUntil !== notCalled) continue;
      place.calledUntil = now + claimWindow;
      place.wake();
    }
    state.watch ??= new DeadlineTimer(() => this.#change(key, () => {}), { background: false });
    state.watch.set(monotonicNow() + nextExpiry(state) - now);
  }

  #forget(key: string): void {
    this.#keys.delete(key);
    if (this.#keys.size > 0) return;
    this.#sweeper.clear();
    this.#nextSweep = Number.POSITIVE_INFINITY;
  }

  /** Plans to look for dead holders at `end` (ms since 1970): keys that nobody asks for again must not stay in memory. */
  #sweepAt(end: number, now: number): void {
    if (end >= this.#nextSweep) return;
    this.#nextSweep = end;
    this.#sweeper.set(monotonicNow() + Math.max(end - now, shortestSweep));
  }

  #sweep(): void {
    this.#nextSweep = Number.POSITIVE_INFINITY;
    for (const key of this.keys) this.#change(key, () => {});
  }
}

function label({ owner, mode }: ClaimRequest): Pick<ClaimRequest, "owner" | "mode"> {
  return { owner, mode };
}
