import type { FencingToken, Finding, LockProvider, LockStatus } from "@dlock/core";
import type { ClaimRequest, LeaseClaim } from "@dlock/core/adapter";

/** A `LockProvider` on MongoDB, with all optional methods. */
export interface MongoDBProvider extends LockProvider {
  claim(request: ClaimRequest): LeaseClaim;
  inspect(key: string): Promise<LockStatus>;
  list(pattern: string): AsyncIterable<LockStatus>;
  forceRelease(key: string): Promise<boolean>;
  revoke(key: string, fencingToken: FencingToken): Promise<void>;
  evict(key: string, fencingToken: FencingToken): Promise<void>;
  diagnose(): Promise<readonly Finding[]>;
  /** Resolves when the server is supported and the user may read the collection. */
  connect(): Promise<void>;
  /** Closes the client that was opened for a URL, and leaves the application's client open. Never rejects. */
  close(): Promise<void>;
}
