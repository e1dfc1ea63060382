import type { KeyChoice } from "../../../api/internal-options.js";
import { insertInOrder, positionOf } from "../../../collections/insert-in-order.js";
import { removeItem } from "../../../collections/remove-item.js";
import type { Waiter } from "../waiter.js";

/** The calls of a `ChoiceQueue`, and the keys that they accept. A key is known by its index in the family. */
export class ChoiceCalls {
  readonly #calls: Waiter[] = [];
  /** For each key, the number of calls that do not accept it. */
  readonly #exclusions = new Map<number, number>();
  /** For each key, an `order` before which no call accepts it. Thousands may have declined a key. */
  readonly #searchStarts = new Map<number, number>();

  /** Sorted by `order`. */
  get all(): readonly Waiter[] {
    return this.#calls;
  }

  get size(): number {
    return this.#calls.length;
  }

  /** If this is false, every key has a call that accepts it. */
  get mayHaveUnwantedKeys(): boolean {
    return this.#calls.length === 0 || this.#exclusions.size > 0;
  }

  add(call: Waiter): void {
    insertInOrder(this.#calls, call);
    this.#countExclusions(call, 1);
    for (const [index, start] of this.#searchStarts) {
      if (call.order < start && accepts(call, index)) this.#searchStarts.set(index, call.order);
    }
  }

  remove(call: Waiter): void {
    removeItem(this.#calls, call);
    this.#countExclusions(call, -1);
  }

  wants(index: number): boolean {
    return (this.#exclusions.get(index) ?? 0) < this.#calls.length;
  }

  /** Returns the oldest call that accepts the key. */
  nextFor(index: number): Waiter | undefined {
    const calls = this.#calls;
    if (!this.#exclusions.has(index)) return calls[0];
    let position = positionOf(calls, this.#searchStarts.get(index) ?? Number.NEGATIVE_INFINITY);
    while (position < calls.length && !accepts(calls[position] as Waiter, index)) position += 1;
    this.#searchStarts.set(index, calls[position]?.order ?? Number.POSITIVE_INFINITY);
    return calls[position];
  }

  #countExclusions(call: Waiter, change: number): void {
    for (const index of choiceOf(call).excluded) {
      const count = (this.#exclusions.get(index) ?? 0) + change;
      if (count > 0) this.#exclusions.set(index, count);
      else this.#exclusions.delete(index);
    }
  }
}

export function accepts(call: Waiter, index: number): boolean {
  return !choiceOf(call).excluded.has(index);
}

export function choiceOf({ request }: Waiter): KeyChoice {
  return request.internal.choice as KeyChoice;
}
