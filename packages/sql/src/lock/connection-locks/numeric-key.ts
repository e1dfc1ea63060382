import { LockConfigError } from "@dlock/core";
import { advisoryLockId } from "../../families/postgres/statements/advisory-locks.js";

/**
 * Matches the keys that dlock makes up itself: a receipt of `forceRelease`, the mark of `once` or the gate of
 * `acquirePermits`, each of which follows a numeric key, and the test locks of `dlock doctor` and of the NestJS health
 * check.
 */
const internalKey = /^(?:[-\d,]+#(?:forced:\d+|dlock:finished|dlock:gate)|dlock-doctor:[\da-f-]{36}|dlock:health)$/;

/**
 * Whether the key is a bigint or a pair of integers, spelled as PostgreSQL prints them. With a second spelling, one
 * lock on the server would have two keys, each with its own fencing tokens.
 */
function isNumericKey(key: string): boolean {
  const parts = key.split(",");
  const bits = parts.length === 1 ? 64 : 32;
  const isCanonical = (part: string) => /^-?\d+$/.test(part) && String(BigInt.asIntN(bits, BigInt(part))) === part;
  return parts.length <= 2 && parts.every(isCanonical);
}

/** Returns the advisory lock ID for a key with `keys: "numeric"`. Throws `LockConfigError` if it is not a number. */
export function numericLockId(table: string, key: string): string {
  if (isNumericKey(key)) return key;
  if (internalKey.test(key)) return advisoryLockId(table, key);
  const accepted = 'a 64-bit integer such as "42", or two 32-bit integers such as "7,42"';
  const message = `Cannot use the key "${key}" with keys: "numeric". Write ${accepted}, without a prefix, spaces, a plus sign or leading zeros. For other keys, use a route or a second createLocks without this option.`;
  throw new LockConfigError({ field: "key", value: key, accepted, key, message });
}
