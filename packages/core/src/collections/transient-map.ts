/** Entries without a value after which the others move to a new table, at least. */
const mostEmpty = 1_000;

/**
 * A map whose entries come and go at a high rate. A `Map` of V8 that lives long keeps what was removed from it in memory until a full
 * garbage collection: its old tables refer to the new ones. It also makes a new table when its last entry leaves. For locks that are held for
 * microseconds, that costs more than all the rest. So this map only empties an entry that is removed, and begins anew now and then.
 */
export class TransientMap<Key, Value extends object> {
  #entries = new Map<Key, Value | undefined>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: Key, value: Value): void {
    if (this.#entries.get(key) === undefined) this.#size += 1;
    this.#entries.set(key, value);
  }

  delete(key: Key): void {
    if (this.#entries.get(key) === undefined) return;
    this.#entries.set(key, undefined);
    this.#size -= 1;
    if (this.#entries.size - this.#size < mostEmpty + this.#size) return;
    this.#entries = new Map(this.entries());
  }

  /** Returns a copy, which stays the same when entries come and go. Keys that never come twice are in their order. */
  entries(): readonly (readonly [Key, Value])[] {
    const found: [Key, Value][] = [];
    this.#entries.forEach((value, key) => value && found.push([key, value]));
    return found;
  }
}
