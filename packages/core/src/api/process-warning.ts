import type { ProviderNotice } from "../contract/provider.js";

/**
 * Notices with these codes mean that mutual exclusion may be violated, a wait may never end, a job does not run, a
 * quorum has lost a member, or locks were left behind.
 */
const criticalCodes: ReadonlySet<string> = new Set([
  "CONFIG_BEYOND",
  "CONFIG_REPEATED",
  "CONNECTIONS_TAKEN",
  "DATABASE_REPLACED",
  "DEAD_HOLDER",
  "EVICTION",
  "GALERA",
  "GROUP_REPLICATION",
  "JOB_BLOCKED",
  "MANY_LOCKS",
  "MEMBER_DOWN",
  "MIXED_NODE_NAMES",
  "NEXT_IN_PAST",
  "NOT_RELEASED",
  "NO_ANSWER",
  "NO_CHANNEL",
  "NO_CHROOT",
  "OTHER_LIBRARY",
  "PREFIX_TWICE",
  "READ_ONLY",
  "RELEASED_BEFORE_COMMIT",
  "RESERVED_KEY",
  "ROUTE_SPELLING",
  "SELF_DEADLOCK",
  "SHORT_TTL",
  "STRAY_TEXT",
  "TABLE_ELSEWHERE",
  "TABLE_LOCKED",
  "TABLE_OPEN",
  "TABLE_RESET",
  "WAITERS_UNREADABLE",
]);
/** The warnings emitted so far, each as a code and a key pattern. `order:1` and `order:2` have the same pattern. */
const emitted = new Set<string>();
/** Bounds the warnings per process, because an application can have any number of key patterns. */
const maxWarnings = 100;

/**
 * Reports a notice through `process.emitWarning`, for use when no listener receives it. Only critical notices are
 * reported, and only once for each code and key pattern, except for `MEMBER_DOWN`.
 */
export function warnProcess({ code, message, key = "", helpUrl: detail }: ProviderNotice): void {
  const kind = `${code} ${withoutIds(key)}`;
  // A quorum throttles its warning itself, for each member and outage.
  const isThrottled = code !== "MEMBER_DOWN" && (emitted.has(kind) || emitted.size >= maxWarnings);
  if (!criticalCodes.has(code) || isThrottled) return;
  emitted.add(kind);
  process.emitWarning(message, { type: "DlockWarning", code: `DLOCK_${code}`, detail });
}

/** Replaces the numbers and UUIDs in a key with `*`. */
export function withoutIds(key: string): string {
  return key.replaceAll(/[\da-f-]*\d[\da-f-]*/gi, "*");
}
