import { LockConfigError } from "@dlock/core";
import { checkFields, checkOneOf, durationHint, type ProviderContext } from "@dlock/core/adapter";

/**
 * The options of `zookeeperProvider`. In dlock's configuration, all except `chroot` and `emit` can also be set in the
 * URL's query.
 */
export interface ZooKeeperOptions {
  /**
   * A path that holds only locks, below the chroot of the client or the URL. With a client for `host/app`,
   * `chroot: "/locks"` puts them under `/app/locks`, and `"/"` confirms that `/app` holds nothing else. Processes with
   * different paths do not exclude each other. Required with a client. Default: the path of the URL.
   */
  readonly chroot?: string | undefined;
  /**
   * How long, in milliseconds, the servers keep this process's session and locks without hearing from it. By default,
   * the servers clamp the value to between 2 and 20 ticks. Default: 30,000, or the session timeout of the client that
   * you pass.
   */
  readonly sessionTimeout?: number | undefined;
  /**
   * The `tickTime` from the servers' configuration, in milliseconds. Setting it lets a hold stay valid for longer while
   * the servers are unreachable (see docs/zookeeper.md). A value below the real one is unsafe. Default: unknown.
   */
  readonly tickTime?: number | undefined;
  /**
   * With `fifo` (the default), waiters get the lock in arrival order. With `none`, they race for the lock when it is
   * released, and only exclusive locks are available.
   */
  readonly order?: "fifo" | "none" | undefined;
  /**
   * The library with which you share locks: Apache Curator's `mutex` (the default) or `read-write` lock, or Python's
   * `kazoo`. Each waits only for nodes that follow its own naming scheme, so all processes that share a lock must use
   * the same value.
   */
  readonly curator?: "mutex" | "read-write" | "kazoo" | undefined;
  /**
   * The ACL of the nodes that dlock creates. With `open`, any client may read and change them. With `creator`, only
   * clients with the same credentials or the same TLS certificate may. Default: `creator` with `sasl`, otherwise
   * `open`.
   */
  readonly acl?: "open" | "creator" | undefined;
  /**
   * Logs in through SASL with the user and the password, as in `zookeeper://app:secret@host/app?sasl=digest-md5`. Kerberos is not
   * supported. Default: no SASL; a password then uses ZooKeeper's `digest` scheme.
   */
  readonly sasl?: "digest-md5" | undefined;
  /** Receives the provider's notices instead of the `warning` event. It must not throw. */
  readonly emit?: ProviderContext["emit"] | undefined;
}

/** The validated options, with defaults applied. */
export interface Settings {
  readonly sessionTimeout: number;
  readonly tickTime: number | undefined;
  readonly order: "fifo" | "none";
  readonly curator: "mutex" | "read-write" | "kazoo";
  readonly acl: "open" | "creator";
  readonly sasl: boolean;
  readonly emit: ProviderContext["emit"];
}

/** The options that can also be set in the query of a URL. */
export const optionFields: readonly string[] = ["sessionTimeout", "tickTime", "order", "curator", "acl", "sasl"];
/** The protocol encodes durations as signed 32-bit integers. */
const maxDurationMs = 2 ** 31 - 1;

/**
 * The credentials of a session. Reusing `EnsembleAddress` would make the public declarations depend on Node's types.
 */
interface Identity {
  readonly auth: readonly { readonly scheme: string }[];
  readonly tls?: { readonly cert?: unknown; readonly pfx?: unknown } | undefined;
}

/** Validates the options and applies the defaults. Throws a `LockConfigError` if an option is invalid. */
export function checkOptions(
  options: ZooKeeperOptions,
  { auth, tls }: Identity,
  defaultEmit: ProviderContext["emit"],
  defaultSessionTimeoutMs: number = 30_000,
): Settings {
  checkFields("options", options, [...optionFields, "chroot", "emit"]);
  const {
    sessionTimeout = defaultSessionTimeoutMs,
    tickTime,
    order = "fifo",
    curator = "mutex",
    sasl,
    acl = sasl === undefined ? "open" : "creator",
    emit = defaultEmit,
  } = options;
  checkDuration("sessionTimeout", sessionTimeout);
  if (tickTime !== undefined) checkDuration("tickTime", tickTime);
  checkOneOf("order", order, ["fifo", "none"] as const);
  checkOneOf("curator", curator, ["mutex", "read-write", "kazoo"] as const);
  if (curator === "kazoo" && order === "none") {
    throw new LockConfigError("order", order, `"fifo" with curator: "kazoo", which waits only for nodes in the queue`);
  }
  if (sasl !== undefined) checkSasl(sasl, auth);
  checkOneOf("acl", acl, ["open", "creator"] as const);
  if (acl === "creator" && auth.length === 0 && tls?.cert === undefined && tls?.pfx === undefined) {
    throw new LockConfigError("acl", acl, `"open", because "creator" needs user:password@ in the URL or tls.cert`);
  }
  if (typeof emit !== "function") throw new LockConfigError("emit", emit, "a function");
  return { sessionTimeout, tickTime, order, curator, acl, sasl: sasl !== undefined, emit };
}

function checkSasl(sasl: unknown, auth: Identity["auth"]): void {
  if (sasl !== "digest-md5") {
    throw new LockConfigError("sasl", sasl, `"digest-md5", the only mechanism: Kerberos (GSSAPI) is not supported`);
  }
  if (auth.filter(({ scheme }) => scheme === "digest").length !== 1) {
    throw new LockConfigError("sasl", sasl, "one user and password with it, such as user:password@ in the URL");
  }
}

function checkDuration(field: string, value: unknown): void {
  if (Number.isInteger(value) && (value as number) > 0 && (value as number) <= maxDurationMs) return;
  throw new LockConfigError(field, value, `a whole number of ms from 1 to ${maxDurationMs}${durationHint(value)}`);
}
