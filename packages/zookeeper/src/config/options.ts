import { LockConfigError } from "@dlock/core";
import { checkFields, checkOneOf, type ProviderContext } from "@dlock/core/adapter";

/** The options of `zookeeperProvider`. Those with a name in the URL's query have the same meaning there. */
export interface ZooKeeperOptions {
  /**
   * ms of silence after which the servers end the session of this process, and with it all its locks. The servers limit it to
   * 2 to 20 of their ticks. Default 30 000. With a client, its session timeout is the default.
   */
  readonly sessionTimeout?: number | undefined;
  /**
   * The `tickTime` in ms of the servers' configuration. With it, a hold stays certain for longer while the servers are silent: see
   * docs/zookeeper.md. A value that is too small is unsafe. Default: unknown.
   */
  readonly tickTime?: number | undefined;
  /** `fifo` (default): waiters get the lock in the order in which they came. `none`: when the lock is free, the first one to ask gets it. */
  readonly order?: "fifo" | "none" | undefined;
  /**
   * The library that uses the same locks: Apache Curator with its `mutex` (default) or its `read-write` lock, or `kazoo` of Python. Each of them
   * waits only for nodes with its own kind of name, so all processes that share a lock need the same value.
   */
  readonly curator?: "mutex" | "read-write" | "kazoo" | undefined;
  /**
   * `open`: everybody may read and change our nodes. `creator`: only clients with the same credentials in the URL, or the
   * same certificate in `tls`. Default: `creator` with `sasl`, otherwise `open`.
   */
  readonly acl?: "open" | "creator" | undefined;
  /**
   * Logs in through SASL with the user and the password, as in `zookeeper://app:secret@host/app?sasl=digest-md5`. Kerberos is not
   * supported. Default: no SASL; a password then uses ZooKeeper's `digest` scheme.
   */
  readonly sasl?: "digest-md5" | undefined;
  /** Called with every notice of the provider, such as `SESSION_LOST`. Must not throw. Default: notices are dropped. */
  readonly emit?: ProviderContext["emit"] | undefined;
}

/** The options with their defaults, after the check. */
export interface Settings {
  readonly sessionTimeout: number;
  readonly tickTime: number | undefined;
  readonly order: "fifo" | "none";
  readonly curator: "mutex" | "read-write" | "kazoo";
  readonly acl: "open" | "creator";
  readonly sasl: boolean;
  readonly emit: ProviderContext["emit"];
}

/** The options that may also stand in the query of a URL. */
export const optionFields: readonly string[] = ["sessionTimeout", "tickTime", "order", "curator", "acl", "sasl"];
/** ms. The protocol has 32 bits for a time. */
const maxTime = 2 ** 31 - 1;

/** The credentials of a session. A type of its own, because that of `EnsembleAddress` would bring the types of Node into the public declarations. */
interface Identity {
  readonly auth: readonly { readonly scheme: string }[];
  readonly tls?: { readonly cert?: unknown; readonly pfx?: unknown } | undefined;
}

/** Returns the options with their defaults. Throws a `LockConfigError` for an invalid one. */
export function checkOptions(
  options: ZooKeeperOptions,
  { auth, tls }: Identity,
  defaultSessionTimeoutMs: number = 30_000,
): Settings {
  checkFields("options", options, [...optionFields, "emit"]);
  const {
    sessionTimeout = defaultSessionTimeoutMs,
    tickTime,
    order = "fifo",
    curator = "mutex",
    sasl,
    acl = sasl === undefined ? "open" : "creator",
    emit = () => {},
  } = options;
  checkTime("sessionTimeout", sessionTimeout);
  if (tickTime !== undefined) checkTime("tickTime", tickTime);
  checkOneOf("order", order, ["fifo", "none"] as const);
  checkOneOf("curator", curator, ["mutex", "read-write", "kazoo"] as const);
  if (curator === "kazoo" && order === "none") {
    throw new LockConfigError("order", order, `"fifo" with curator: "kazoo", which waits only for nodes in the queue`);
  }
  if (sasl !== undefined) checkSasl(sasl, auth);
  checkOneOf("acl", acl, ["open", "creator"] as const);
  if (acl === "creator" && auth.length === 0 && tls?.cert === undefined && tls?.pfx === undefined) {
    throw new LockConfigError("acl", acl, `"open", as the URL has no user:password@, and there is no tls.cert`);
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

function checkTime(field: string, value: unknown): void {
  if (Number.isInteger(value) && (value as number) > 0 && (value as number) <= maxTime) return;
  throw new LockConfigError(field, value, `a whole number of ms from 1 to ${maxTime}`);
}
