import { removeItem } from "../../../collections/remove-item.js";

interface DropListener {
  dropped(): void;
}

let registry: FinalizationRegistry<WeakRef<DropListener>> | undefined;

/**
 * Reports the handles of one hold that are garbage-collected without a release. It registers them only once the hold has
 * lasted a while, because V8 frees a registered object only in a major collection, which would slow down every lock.
 */
export class DroppedHandles {
  readonly #unwatched: object[];

  constructor(first: object) {
    this.#unwatched = [first];
  }

  add(handle: object): void {
    this.#unwatched.push(handle);
  }

  remove(handle: object): void {
    if (this.#unwatched.includes(handle)) removeItem(this.#unwatched, handle);
    else registry?.unregister(handle);
  }

  watch(listener: DropListener): void {
    // Some runtimes that imitate Node have no `FinalizationRegistry`.
    if (typeof FinalizationRegistry === "undefined") return;
    registry ??= new FinalizationRegistry(report);
    // Refer to the hold weakly. A hold that has ended still refers to its `Locks`, which may refer to the handle, so
    // the registry would keep all three in memory.
    for (const handle of this.#unwatched.splice(0)) registry.register(handle, new WeakRef(listener), handle);
  }
}

function report(listener: WeakRef<DropListener>): void {
  listener.deref()?.dropped();
}
