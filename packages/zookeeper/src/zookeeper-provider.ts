import type { FencingToken, LockProvider, LockStatus } from "@dlock/core";
import {
  checkFields,
  type ClaimRequest,
  Notices,
  type Password,
  passwordFields,
  type SessionClaim,
  warnOfStrayText,
} from "@dlock/core/adapter";
import { openProvider } from "./lock/session-provider.js";
import { isClient, readClient } from "./config/external-client.js";
import type { ZooKeeperOptions } from "./config/options.js";
import { parseUrl } from "./config/url.js";

/** The ensemble to connect to. */
export interface ZooKeeperServer extends Password {
  /** `zookeeper://[user:password@]host[:port],…/chroot`; `zk:` means the same. The default port is 2181. */
  readonly url: string;
  /** Options for `node:tls`, such as `ca`, `cert` and `key`. By default, TLS is used only if the URL has `tls=true`. */
  readonly tls?: object | undefined;
}

/** A client from `createClient()` of the package `node-zookeeper-client`. It does not have to be connected. */
export interface ZooKeeperClient {
  /** Identifies the client's type. dlock never calls it. */
  connect(): void;
  /** Identifies the client's type. dlock never calls it. */
  getSessionTimeout(): number;
}

/** A `LockProvider` for ZooKeeper. Pass it to `createLocks`. */
export interface ZooKeeperProvider extends LockProvider {
  /** Creates a claim without sending any request. Throws a `LockConfigError` if the requested mode is not supported. */
  claim(request: ClaimRequest): SessionClaim & {
    /** Ensures that all later tokens for this key exceed `floor`. Resolves with false if the lock is not held. */
    raise(floor: FencingToken): Promise<boolean>;
  };
  /**
   * Resolves with the key's holders and waiters in queue order. Rejects with a `LockBackendError` if no server replies.
   */
  inspect(key: string): Promise<LockStatus>;
  /**
   * Ends every current hold on the key, and resolves with true if there was any. Waiters that get the lock during the
   * call keep it.
   */
  forceRelease(key: string): Promise<boolean>;
  /** Resolves when the session is open. Rejects with a `LockConfigError` or a `LockBackendError` within 10 seconds. */
  connect(): Promise<void>;
  /** Closes the sessions, which releases all of their locks and queue entries. Never rejects. */
  close(): Promise<void>;
}

/**
 * Creates a provider for the locks under the chroot of a URL or an existing client. The locks share one session, which
 * is opened on first use. More sessions are opened only for thousands of simultaneous locks. Throws a `LockConfigError`
 * if the URL, the client or an option is invalid.
 *
 * If you pass a client from node-zookeeper-client, dlock only reads its servers, chroot, session timeout and
 * credentials. It never uses the client's session, and never connects or closes the client. It needs `chroot`, which keeps
 * the locks apart from your own nodes: `zookeeperProvider(client, { chroot: "/locks" })`.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { zookeeperProvider } from "@dlock/zookeeper";
 *
 * const url = "zookeeper://zk1:2181,zk2:2181,zk3:2181/app";
 * const locks = await createLocks(zookeeperProvider({ url }, { sessionTimeout: 10_000 }));
 * ```
 */
export function zookeeperProvider(
  where: ZooKeeperServer | ZooKeeperClient,
  options: ZooKeeperOptions = {},
): ZooKeeperProvider {
  const notices = new Notices();
  const provider = open(where, options, notices);
  warnOfStrayText({ url: "url" in where ? where.url : undefined, ...options }, { emit: options.emit ?? notices.emit });
  return provider;
}

function open(
  where: ZooKeeperServer | ZooKeeperClient,
  options: ZooKeeperOptions,
  notices: Notices,
): ZooKeeperProvider {
  if (isClient(where)) {
    const { address, sessionTimeout } = readClient(where);
    return openProvider(address, options, { sessionTimeout }, notices);
  }
  checkFields("where", where, ["url", "tls", ...passwordFields]);
  // `parseUrl` checks the types of the values.
  const { address, query } = parseUrl(where as ZooKeeperServer);
  checkFields("url", query, []);
  return openProvider(address, options, undefined, notices);
}
