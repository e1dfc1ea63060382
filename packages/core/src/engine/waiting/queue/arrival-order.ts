import { insertInOrder } from "../../../collections/insert-in-order.js";
import type { Waiter } from "../waiter.js";
import type { WaiterGroup } from "./waiter-group.js";

/**
 * Keeps the waiters for one key in FIFO order across their groups. A waiter only gets a claim once all earlier waiters
 * have one, so a reader cannot overtake a writer in the same process.
 */
export class ArrivalOrder {
  readonly #groups: ReadonlyMap<string, WaiterGroup>;
  /**
   * The waiters that had no claim when last checked, in arrival order. Some may have got a claim or left since.
   * `undefined` after a claim was lost, which forces a rebuild from all groups.
   */
  #unserved: { readonly waiter: Waiter; readonly group: WaiterGroup; readonly order: number }[] | undefined = [];
  #departureCount = 0;

  constructor(groups: ReadonlyMap<string, WaiterGroup>) {
    this.#groups = groups;
  }

  add(waiter: Waiter, group: WaiterGroup): void {
    // The entry has a copy of the order, which changes if the waiter inherits a claim.
    if (this.#unserved !== undefined) insertInOrder(this.#unserved, { waiter, group, order: waiter.order });
  }

  /** Drops the waiters that have left once they may be half of the list, which keeps a mass timeout linear. */
  recordDeparture(): void {
    this.#departureCount += 1;
    if (2 * this.#departureCount < (this.#unserved?.length ?? 0)) return;
    this.#departureCount = 0;
    this.#unserved = this.#unserved?.filter(({ waiter }) => waiter.isWaiting);
  }

  /** Call this when a claim is lost, because a waiter that was served may now need a new one. */
  invalidate(): void {
    this.#unserved = undefined;
  }

  /** True if no other group is led by a call that began before this waiter of the group joined the queue. */
  isFirst(group: WaiterGroup, waiter: Waiter | undefined = group.waiters[0]): boolean {
    if (waiter === undefined) return false;
    for (const other of this.#groups.values()) {
      if (other !== group && (other.waiters[0]?.callNumber ?? waiter.id) < waiter.servedId) return false;
    }
    return true;
  }

  /** Returns the group of the first waiter without a claim. */
  nextGroup(): WaiterGroup | undefined {
    this.#unserved ??= [...this.#groups.values()]
      .flatMap((group) => group.waiters.map((waiter) => ({ waiter, group, order: waiter.order })))
      .toSorted((a, b) => a.order - b.order);
    for (let first = this.#unserved[0]; first !== undefined; first = this.#unserved[0]) {
      if (first.group.lacksClaimFor(first.waiter)) return first.group;
      this.#unserved.shift();
    }
    return undefined;
  }
}
