/** The map is rebuilt when tombstones outnumber live entries by this much. */
const maxExcessTombstones = 1_000;

/**
 * A map for entries that are added and removed at a high rate.
 *
 * In V8, a long-lived `Map` keeps removed values in memory until a full garbage collection, because its old hash tables
 * point to the new ones. It also allocates a new table whenever its last entry is removed. For locks that are held for
 * microseconds, this costs more than everything else combined. So `delete` only leaves a tombstone (`undefined`), and
 * the map is rebuilt occasionally.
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
    if (this.#entries.size - this.#size < maxExcessTombstones + this.#size) return;
    this.#entries = new Map(this.entries());
  }

  /**
   * Returns a snapshot that later changes do not affect. It is in insertion order, provided that no key is ever reused.
   */
  entries(): readonly (readonly [Key, Value])[] {
    const liveEntries: [Key, Value][] = [];
    this.#entries.forEach((value, key) => {
      if (value !== undefined) liveEntries.push([key, value]);
    });
    return liveEntries;
  }
}
