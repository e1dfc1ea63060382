import type { LockSet } from "../api/lock-set.js";
import type { Lock } from "../api/lock.js";
import { awaitConfirmation } from "../claims/await-confirmation.js";
import type { Signal } from "../contract/signal.js";
import { onAbort } from "../time/on-abort.js";

/** The implementation of `LockSet`. */
export class LockSetHandle implements LockSet {
  readonly locks: readonly Lock[];
  readonly #lost = new AbortController();
  readonly #stops: readonly (() => void)[];
  #released: Promise<boolean> | undefined;

  constructor(locks: readonly Lock[]) {
    this.locks = locks;
    this.#stops = locks.map(({ signal }) => onAbort(signal, () => this.#lost.abort(signal.reason)));
  }

  get signal(): Signal {
    return this.#lost.signal;
  }

  throwIfLost(marginMs?: number): void {
    for (const lock of this.locks) lock.throwIfLost(marginMs);
  }

  release(): Promise<boolean> {
    this.#released ??= this.#release();
    return this.#released;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return awaitConfirmation(this.release());
  }

  async #release(): Promise<boolean> {
    for (const stop of this.#stops) stop();
    return (await releaseAll(this.locks)).every(Boolean);
  }
}

/**
 * Releases the locks in reverse order. Otherwise a waiter that takes the same keys in order would be woken for the
 * first lock while the later ones are still held.
 */
export function releaseAll(locks: readonly Lock[]): Promise<readonly boolean[]> {
  return Promise.all(locks.toReversed().map((lock) => lock.release()));
}
