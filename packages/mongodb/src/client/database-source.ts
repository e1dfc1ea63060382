import type { Db, MongoClient } from "mongodb";

/** Where the database comes from: a client that dlock opened for a URL, or the application's own. */
export interface DatabaseSource {
  /** True if the connection settings rule out a standalone server. */
  readonly isReplicated: boolean;
  /** Called before each request, because the client may have been replaced since the last one. */
  database(): Promise<Db>;
  /** Called after a request failed, to replace or reconnect a client that would keep failing. Never rejects. */
  recover(error: unknown): Promise<void>;
  /** Closes the client if dlock opened it. */
  close(): Promise<void>;
}

/** Returns true if the client was configured for a replica set. */
export function expectsReplication({ options }: MongoClient): boolean {
  return Boolean(options.replicaSet) || Boolean(options.srvHost) || options.hosts.length > 1;
}
