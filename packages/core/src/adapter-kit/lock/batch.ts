// Imported because jsdom has no global `setImmediate`.
import { setImmediate } from "node:timers";

// Captured at load time, so that fake timers in a test cannot hold back requests on a real connection.
const afterThisTurn = setImmediate;

/** Collects the items added during one turn of the event loop, so that an adapter can send them in one request. */
export class Batch<Item> {
  readonly #send: (items: readonly Item[]) => void;
  readonly #maxSize: number;
  #items: Item[] = [];

  /** `send` receives up to `maxSize` items at a time. It must not throw. */
  constructor(send: (items: readonly Item[]) => void, maxSize: number) {
    this.#send = send;
    this.#maxSize = maxSize;
  }

  /** Adds an item to the current batch, which is sent when it is full or at the end of this turn of the event loop. */
  add(item: Item): void {
    this.#items.push(item);
    if (this.#items.length === this.#maxSize) this.#flush();
    else if (this.#items.length === 1) afterThisTurn(() => this.#flush());
  }

  #flush(): void {
    const items = this.#items;
    this.#items = [];
    if (items.length > 0) this.#send(items);
  }
}
