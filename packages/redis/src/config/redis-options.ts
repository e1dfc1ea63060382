import { LockConfigError } from "@dlock/core";
import { checkFields, checkOneOf, checkText, type ProviderContext } from "@dlock/core/adapter";
import type { FormerNames } from "./former-names.js";

/** Options of the locks in Redis. */
export interface RedisOptions extends FormerNames {
  /**
   * The form in which locks are stored. `dlock` (default). `redisson`: as `RLock` of Redisson, so that Java services share them. `redisson-fenced`: as
   * its `RFencedLock`, with one counter of fencing tokens for both. Those two have only exclusive locks, no order, and by default no namespace.
   */
  readonly layout?: "dlock" | "redisson" | "redisson-fenced" | undefined;
  /** Prefix of every lock name. Namespace + name is the key in Redis. Default `dlock:`. With `""`, locks share their keys with other libraries. */
  readonly namespace?: string | undefined;
  /** `fifo` (default): waiters are notified, in the order in which they came. `none`: the first to ask gets a free lock. */
  readonly order?: "fifo" | "none" | undefined;
  /** Number of replicas that have to acknowledge a hold before it counts. Default 0. */
  readonly replicas?: number | undefined;
  /** ms that the replicas have for that, from 1 to 2 000. Default 500. */
  readonly replicaTimeout?: number | undefined;
  /** Called with the notices of the provider. Must not throw. Default: they are dropped. */
  readonly emit?: ProviderContext["emit"] | undefined;
}

/** `RedisOptions`, checked and with their defaults. */
export interface Settings {
  readonly layout: "dlock" | "redisson" | "redisson-fenced";
  readonly namespace: string;
  readonly order: "fifo" | "none";
  readonly replicas: number;
  readonly replicaTimeout: number;
  readonly emit: ProviderContext["emit"];
}

/** Fields of `RedisOptions` that an entry of a configuration may have. */
export const optionFields: readonly string[] = ["namespace", "order", "replicas", "replicaTimeout", "layout"];

/** Returns the options with their defaults. Throws `LockConfigError` for one that is not accepted. */
export function settingsOf(options: RedisOptions): Settings {
  checkFields("options", options, [...optionFields, "emit"]);
  const { layout = "dlock", replicas = 0, replicaTimeout = 500, emit = () => {} } = options;
  checkOneOf("layout", layout, ["dlock", "redisson", "redisson-fenced"] as const);
  const isOwn = layout === "dlock";
  const { namespace = isOwn ? "dlock:" : "", order = isOwn ? "fifo" : "none" } = options;
  checkOneOf("order", order, ["fifo", "none"] as const);
  if (!isOwn && order === "fifo") {
    throw new LockConfigError("order", order, `"none": the locks of Redisson have no queue`);
  }
  checkInteger("replicas", replicas, 0, 100);
  // Below the time after which the driver destroys a silent connection.
  checkInteger("replicaTimeout", replicaTimeout, 1, 2_000);
  if (typeof emit !== "function") throw new LockConfigError("emit", emit, "a function");
  return { layout, namespace: checkNamespace(namespace), order, replicas, replicaTimeout, emit };
}

/**
 * Returns the namespace. Throws `LockConfigError` if it is neither empty nor text by core's rule: that allows no NUL, by which our own
 * names are told from those of users.
 */
export function checkNamespace(namespace: unknown, field = "namespace"): string {
  return namespace === "" ? namespace : checkText(field, namespace);
}

function checkInteger(field: string, value: unknown, least: number, most: number): void {
  if (Number.isInteger(value) && (value as number) >= least && (value as number) <= most) return;
  throw new LockConfigError(field, value, `a whole number from ${least} to ${most}`);
}
