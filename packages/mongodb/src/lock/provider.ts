import type { FencingToken, Finding, LockProvider, LockStatus } from "@dlock/core";
import type { ClaimRequest, LeaseClaim } from "@dlock/core/adapter";

/** The result of `mongodbProvider`: a `LockProvider` whose optional methods for administration are all present. */
export interface MongoDBProvider extends LockProvider {
  /** Creates a claim without contacting the server. Throws `LockConfigError` for an invalid request. */
  claim(request: ClaimRequest): LeaseClaim;
  /** Reads the holders and waiters of a key from the primary. During a failover, they may be out of date. */
  inspect(key: string): Promise<LockStatus>;
  /** Yields the held or awaited locks whose keys match the pattern. It scans the whole collection, page by page. */
  list(pattern: string): AsyncIterable<LockStatus>;
  /** Immediately ends every hold on the key, without notifying the holders. Resolves with false if there was none. */
  forceRelease(key: string): Promise<boolean>;
  /** Makes the next renewal of this hold fail. The hold remains until it is released or expires. */
  revoke(key: string, fencingToken: FencingToken): Promise<void>;
  /** Immediately ends the hold with this token. Does nothing if no such hold exists. */
  evict(key: string, fencingToken: FencingToken): Promise<void>;
  /** Checks the replication and the TTL index, for `dlock doctor`. Changes nothing. */
  diagnose(): Promise<readonly Finding[]>;
  /**
   * Resolves when the server is supported and the user may read the collection. Creates the TTL index, and rejects with
   * `LockConfigError` if it is missing and cannot be created.
   */
  connect(): Promise<void>;
  /** Closes the client that was opened for a URL, and leaves the application's client open. Never rejects. */
  close(): Promise<void>;
}
