import type { LockMode } from "./claim-request.js";
import type { FencingToken } from "./fencing-token.js";

/** One holder of a lock, as `inspect` shows it. In JSON, its fencing token is a decimal string. */
export interface HolderStatus {
  readonly owner: string;
  readonly mode: LockMode;
  readonly fencingToken: FencingToken;
  /** true: the holder's own token may be smaller, as on ZooKeeper and in a quorum. A provider has to tell that only if it is asked to `keepTokens`. */
  readonly tokenMayDiffer?: true | undefined;
  /** When the hold began, in ms since 1970 by the clock of the backend; on ZooKeeper, when its claim began to wait. Left out where that is not known. */
  readonly since?: number | undefined;
  /** ms until the hold ends unless it is renewed; left out where the backend has no such time. `Infinity`: it stays until `forceRelease`. */
  readonly expiresIn?: number | undefined;
}

/** One claim that waits for a lock, as `inspect` shows it. */
export interface WaiterStatus {
  readonly owner: string;
  readonly mode: LockMode;
}

/** The holders and waiters of one lock at the time of the call. */
export interface LockStatus {
  /** The whole key, prefix included. */
  readonly key: string;
  /** Set by `list` of locks with a prefix: the key without it, as `inspect` and `forceRelease` take it. */
  readonly relativeKey?: string | undefined;
  /** true in `list` where the backend has stored only the beginning of a long key, with a hash behind it. Other calls need the whole key. */
  readonly keyIsCut?: true | undefined;
  readonly holders: readonly HolderStatus[];
  /** In the order in which they will be served, where the backend knows that. */
  readonly waiters: readonly WaiterStatus[];
}
