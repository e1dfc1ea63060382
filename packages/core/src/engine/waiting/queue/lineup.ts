import { insertInOrder } from "../../../collections/insert-in-order.js";
import { removeItem } from "../../../collections/remove-item.js";
import type { Bid } from "../bid.js";
import type { Waiter } from "../waiter.js";
import { isSameKind } from "./kind.js";

/**
 * Beyond this many bids, a call of another kind gets none. Thousands of callers with distinct `owner` values must not
 * create thousands of claims, because on some backends every claim reads the whole queue or polls.
 */
const maxMixedBids = 100;

/**
 * The order of the calls that wait for one key, and of their bids. It sends nothing and settles no call.
 *
 * The calls at the front have bids, and those at the back have none. Only the first call of the back can move to the
 * front, so the bids reach the backend in the order of their calls. Two rules always hold:
 *
 * - The front has as many bids as calls, kind by kind.
 * - A bid belongs to no particular call. Its grant goes to the first call of its kind. So if a reader gives up, a later
 *   reader at the front gets its place, even ahead of a writer.
 */
export class Lineup {
  #front: Waiter[] = [];
  /** Sorted by `order`, so the later key of a set passes the newer calls here, but none at the front. */
  #back: Waiter[] = [];
  #bids: Bid[] = [];

  get size(): number {
    return this.#front.length + this.#back.length;
  }

  /** In the order in which they joined the backend's queue. */
  get bids(): readonly Bid[] {
    return this.#bids;
  }

  get first(): Waiter | undefined {
    return this.#front[0];
  }

  get firstAtBack(): Waiter | undefined {
    return this.#back[0];
  }

  /** The first call of the back, if it could hold the lock together with the calls of its kind at the front. */
  get nextToBid(): Waiter | undefined {
    const next = this.#back[0];
    return next !== undefined && this.#hasRoomFor(next) ? next : undefined;
  }

  all(): readonly Waiter[] {
    return [...this.#front, ...this.#back];
  }

  /** Returns the call that would get the grant of a waiting bid. */
  callFor(bid: Bid): Waiter {
    return this.#front.find((waiter) => isSameKind(bid, waiter)) as Waiter; // The first rule guarantees one.
  }

  add(waiter: Waiter): void {
    if (waiter.order > (this.#back.at(-1)?.order ?? 0)) this.#back = append(this.#back, waiter);
    else insertInOrder(this.#back, waiter);
  }

  /** Moves `nextToBid` to the front, with this bid. */
  advance(bid: Bid): void {
    const waiter = this.#back.shift() as Waiter; // The caller has read `nextToBid`.
    this.#front = append(this.#front, waiter);
    this.#bids = append(this.#bids, bid);
  }

  /** Removes a call together with the bid whose claim has become its hold. */
  removeServed(waiter: Waiter, bid: Bid): void {
    removeItem(this.#front, waiter);
    removeItem(this.#bids, bid);
  }

  /**
   * Removes a call that has used no bid. The first call of the back inherits its bid, even with an attempt in
   * flight, unless it is of another kind or would overtake one. Otherwise this returns the bid that is left over.
   */
  remove(waiter: Waiter): Bid | undefined {
    if (!this.#front.includes(waiter)) {
      removeItem(this.#back, waiter);
      return undefined;
    }
    removeItem(this.#front, waiter);
    if (isSameKind(waiter, this.#back[0]) && isSameKind(waiter, this.#bids.at(-1))) {
      this.#front.push(this.#back.shift() as Waiter); // It has just been compared.
      return undefined;
    }
    // Give up the newest, because the older ones are further ahead in the backend's queue.
    const newest = this.#bids.findLastIndex((bid) => isSameKind(waiter, bid));
    return this.#bids.splice(newest, 1)[0];
  }

  #hasRoomFor(waiter: Waiter): boolean {
    const bids = this.#bids;
    const { mode, limit } = waiter.request;
    if (bids.length >= maxMixedBids && !isSameKind(waiter, bids.at(-1))) return false;
    if (mode === "shared" || bids.length < limit) return true;
    // The bids beyond the limit are all of one kind, so a semaphore with thousands of permits needs no long search.
    let count = Math.max(0, bids.length - maxMixedBids);
    for (let index = 0; index < Math.min(bids.length, maxMixedBids); index++) {
      if (isSameKind(waiter, bids[index])) count += 1;
    }
    return count < limit;
  }
}

/** The first `push` reserves room for 17 items, but nearly all queues have only one call. */
function append<Item>(items: Item[], item: Item): Item[] {
  if (items.length === 0) return [item];
  items.push(item);
  return items;
}
