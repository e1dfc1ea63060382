import type { LockMode } from "./claim-request.js";
import type { FencingToken } from "./fencing-token.js";

/** One holder of a lock, as reported by `inspect`. `JSON.stringify` writes its fencing token as a decimal string. */
export interface HolderStatus {
  /** The label that the holder passed as `owner`. */
  readonly owner: string;
  /** `"shared"` if the holder is a reader, otherwise `"exclusive"`. */
  readonly mode: LockMode;
  /** Identifies the hold. Pass it to `forceRelease` to end this hold and no other. */
  readonly fencingToken: FencingToken;
  /**
   * True if the token that the holder itself received may differ from `fencingToken`, as on ZooKeeper and in a
   * quorum. A provider only needs to set this when it is called with `keepTokens`.
   */
  readonly tokenMayDiffer?: true | undefined;
  /**
   * When the hold began, in milliseconds since the Unix epoch on the backend's clock. On ZooKeeper, this is when the
   * claim began to wait. Omitted if unknown.
   */
  readonly since?: number | undefined;
  /**
   * Milliseconds until the hold expires unless it is renewed. Omitted if the backend has no expiry time. `Infinity`
   * means that only `forceRelease` can end the hold.
   */
  readonly expiresIn?: number | undefined;
}

/** One claim that is waiting for a lock, as reported by `inspect`. */
export interface WaiterStatus {
  /** The label that the waiter passed as `owner`. SQL backends do not store it, and name the process instead. */
  readonly owner: string;
  /** `"shared"` if the waiter is a reader, otherwise `"exclusive"`. */
  readonly mode: LockMode;
}

/** A snapshot of the holders and waiters of one lock. */
export interface LockStatus {
  /** The full key, including the prefix. */
  readonly key: string;
  /**
   * The key without the prefix, as `inspect` and `forceRelease` expect it. `list` sets it if the `Locks` has a prefix.
   */
  readonly relativeKey?: string | undefined;
  /**
   * Set by `list` if the backend stores only the start of a long key, followed by a hash. Other methods need the
   * complete key.
   */
  readonly keyIsCut?: true | undefined;
  /** Empty if the lock is free. A read lock or a semaphore can have several holders. */
  readonly holders: readonly HolderStatus[];
  /** In the order in which they will get the lock, if the backend knows it. */
  readonly waiters: readonly WaiterStatus[];
}
