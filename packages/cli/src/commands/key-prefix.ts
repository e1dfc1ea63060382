import type { Locks } from "@dlock/core";
import { helpUrl, prefixOf, printable, warnProcess } from "@dlock/core/adapter";

/** Removes the prefix from a key or pattern that has it, because `list` prints complete keys and users copy them. */
export function withoutPrefix(locks: Locks, key: string): string {
  const prefix = prefixOf(locks);
  return key.startsWith(prefix) && key !== prefix ? key.slice(prefix.length) : key;
}

/**
 * Warns if `key` already begins with the prefix. The key is locked as it is, as an application's would be, because
 * another rule here could select another lock than the application does.
 */
export function warnOfDoublePrefix(locks: Locks, key: string): void {
  const relativeKey = withoutPrefix(locks, key);
  if (relativeKey === key) return;
  const prefix = prefixOf(locks);
  const message = `"${key}" already begins with the prefix "${prefix}", so dlock locks "${prefix}${key}". To lock "${key}", write "${relativeKey}".`;
  warnProcess({ code: "PREFIX_TWICE", key, message: printable(message), helpUrl: helpUrl("PREFIX_TWICE") });
}
