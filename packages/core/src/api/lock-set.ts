/// <reference lib="esnext.disposable" preserve="true" />
import type { Signal } from "../contract/signal.js";
import type { Lock } from "./lock.js";

/** The result of `Locks.acquireAll`: several locks that are held and released together. */
export interface LockSet {
  /** The individual locks, sorted by key. */
  readonly locks: readonly Lock[];
  /** Aborts as soon as any of the locks may be lost. The reason is that lock's `LockLostError`. */
  readonly signal: Signal;
  /** Throws `LockLostError` unless every lock is known to be held now and for another `marginMs`. */
  throwIfLost(marginMs?: number): void;
  /**
   * Releases all the locks. Idempotent, and never rejects. Resolves with false if any lock was already lost or the
   * backend did not confirm its release.
   */
  release(): Promise<boolean>;
  /** Calls `release` and waits up to one second for it. */
  [Symbol.asyncDispose](): Promise<void>;
}
