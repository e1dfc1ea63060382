import type { FencingToken, LockProvider, LockStatus } from "@dlock/core";
import { checkFields, type ClaimRequest, type Password, passwordFields, type SessionClaim } from "@dlock/core/adapter";
import { openProvider } from "./lock/session-provider.js";
import { isClient, readClient } from "./config/lent-client.js";
import type { ZooKeeperOptions } from "./config/options.js";
import { parseUrl } from "./config/url.js";

/** The ensemble to connect to. */
export interface ZooKeeperServer extends Password {
  /** `zookeeper://[user:password@]host[:port],…[/chroot]`; `zk:` means the same. The default port is 2181. */
  readonly url: string;
  /** Options of `node:tls` for connections with TLS, such as `ca`, `cert` and `key`. Default: no TLS, unless the URL says `tls=true`. */
  readonly tls?: object | undefined;
}

/** A client from `createClient()` of the package `node-zookeeper-client`, connected or not. */
export interface ZooKeeperClient {
  connect(): void;
  getSessionTimeout(): number;
}

/** A `LockProvider` on ZooKeeper, with all optional methods. */
export interface ZooKeeperProvider extends LockProvider {
  /** Makes a claim, and sends nothing yet. Throws a `LockConfigError` if the lock cannot have the requested mode. */
  claim(request: ClaimRequest): SessionClaim & { raise(floor: FencingToken): Promise<boolean> };
  /** Resolves with the holders and the waiters of the key, in the order of the queue. Rejects with a `LockBackendError` if no server answers. */
  inspect(key: string): Promise<LockStatus>;
  /** Ends every hold of the key. Resolves with true if there was one. Those that are granted the lock meanwhile keep it. */
  forceRelease(key: string): Promise<boolean>;
  /** Resolves when the session is open. Rejects with a `LockConfigError` or a `LockBackendError` after 10 000 ms at the latest. */
  connect(): Promise<void>;
  /** Ends the sessions, and with them every hold and every place in a queue. Never rejects. */
  close(): Promise<void>;
}

/**
 * Opens the locks below the chroot of a URL or of a client. They share one session, which is opened when it is first needed; only
 * thousands of locks need more. Throws a `LockConfigError` if the URL, the client or an option is invalid.
 *
 * Of a client, dlock reads the servers, the chroot, the session timeout and the credentials. It never uses the client's session, and
 * never connects or closes the client.
 *
 * ```ts
 * const client = createClient("zk1:2181,zk2:2181,zk3:2181/app"); // from node-zookeeper-client
 * const locks = await createLocks(zookeeperProvider(client));
 * ```
 */
export function zookeeperProvider(
  where: ZooKeeperServer | ZooKeeperClient,
  options: ZooKeeperOptions = {},
): ZooKeeperProvider {
  if (isClient(where)) {
    const { address, sessionTimeout } = readClient(where);
    return openProvider(address, options, sessionTimeout);
  }
  checkFields("where", where, ["url", "tls", ...passwordFields]);
  // `parseUrl` checks the types of the values.
  const { address, query } = parseUrl(where as ZooKeeperServer);
  checkFields("url", query, []);
  return openProvider(address, options);
}
