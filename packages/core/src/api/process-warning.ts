import type { ProviderNotice } from "../contract/provider.js";

/** The codes of notices about a possible loss of mutual exclusion, a wait that may never end, or a job that does not run. */
const grave: ReadonlySet<string> = new Set([
  "CONFIG_BEYOND",
  "CONFIG_REPEATED",
  "CONNECTIONS_TAKEN",
  "DEAD_HOLDER",
  "EVICTION",
  "GALERA",
  "GROUP_REPLICATION",
  "JOB_BLOCKED",
  "MANY_LOCKS",
  "MIXED_NODE_NAMES",
  "NO_ANSWER",
  "NO_CHANNEL",
  "OTHER_LIBRARY",
  "PREFIX_TWICE",
  "READ_ONLY",
  "ROUTE_SPELLING",
  "SELF_DEADLOCK",
  "SHORT_TTL",
  "STRAY_TEXT",
  "TABLE_ELSEWHERE",
  "TABLE_LOCKED",
  "TABLE_OPEN",
]);
/** The warnings that were given: each is a code with a kind of key. `order:1` and `order:2` are of one kind. */
const given = new Set<string>();
/** The most warnings of one process, because there may be any number of kinds of keys. */
const most = 100;

/** Warns through `process.emitWarning` of a notice that no listener hears: only if it is grave, and once for each kind. */
export function warnProcess({ code, message, key = "", helpUrl: detail }: ProviderNotice): void {
  const kind = `${code} ${key.replaceAll(/[\da-f-]*\d[\da-f-]*/gi, "*")}`;
  if (!grave.has(code) || given.has(kind) || given.size >= most) return;
  given.add(kind);
  process.emitWarning(message, { type: "DlockWarning", code: `DLOCK_${code}`, detail });
}
