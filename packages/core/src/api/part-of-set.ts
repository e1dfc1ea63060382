/** The hidden option through which a call for several locks passes its `SetProgress`. It works like `tryPlan`. */
export const partOfSet: unique symbol = Symbol("partOfSet");

/**
 * Shared by the locks that one call collects. Until the set is complete, the caller has not received them, so it can
 * neither have begun its work nor have forgotten to release them.
 */
export interface SetProgress {
  /** The gate of a semaphore is never handed to the caller, so its set never completes. */
  readonly kind: "keys" | "permits" | "gate";
  /** The full keys of `acquireAll`, in the order in which it takes them. */
  readonly keys?: readonly string[];
  /** The monotonic time at which the call had all its locks. */
  completedAt?: number;
  /** `acquireAll` calls these when it has all its locks or has given up. */
  endListeners?: (() => void)[];
}
