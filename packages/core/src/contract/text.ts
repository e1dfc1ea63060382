import { LockConfigError } from "../errors/config-error.js";

/** The UTF-8 length that every backend can store. For a key, it includes all prefixes. */
const maxTextBytes = 1_024;
const hashAdvice = "Replace the long part of the key with its SHA-256 hash";

/**
 * Validates a string that backends store or compare, such as a key, prefix, owner or name. Throws `LockConfigError`
 * unless the string:
 *
 * - is not empty;
 * - is well-formed Unicode, because drivers map every lone surrogate to the same character;
 * - contains no NUL, which some stores reject and others treat as the end of the string;
 * - fits in `maxBytes` of UTF-8 (default: 1,024). Pass `Infinity` for a string that no backend stores.
 */
export function checkText(field: string, value: unknown, key?: string, maxBytes: number = maxTextBytes): string {
  if (typeof value === "string" && isValidText(value) && fits(value, maxBytes)) return value;
  const size = maxBytes === Number.POSITIVE_INFINITY ? "" : ` of at most ${maxBytes} bytes in UTF-8`;
  throw new LockConfigError(field, value, `a non-empty, well-formed string without NUL${size}`, key);
}

/** A UTF-16 code unit takes at most three bytes in UTF-8, so short strings do not need to be measured. */
function fits(value: string, maxBytes: number): boolean {
  return value.length * 3 <= maxBytes || Buffer.byteLength(value) <= maxBytes;
}

function isValidText(value: string): boolean {
  return value !== "" && !value.includes("\0") && value.isWellFormed();
}

/** Validates a key by the rules of `checkText`. Throws `LockConfigError`. */
export function checkKey(key: unknown, field = "key"): string {
  if (Array.isArray(key)) throw new LockConfigError(field, key, "one key; acquireAll takes several");
  if (typeof key === "string" && !fits(key, maxTextBytes)) {
    const accepted = `a non-empty, well-formed string without NUL of at most ${maxTextBytes} bytes in UTF-8. ${hashAdvice}`;
    throw new LockConfigError(field, key, accepted, key);
  }
  return checkText(field, key, typeof key === "string" ? key : undefined);
}

/**
 * Returns the key with its prefix. Validates the key on its own first, because the prefix would hide an empty key.
 * Throws `LockConfigError`.
 */
export function prefixedKey(prefix: string, key: unknown, field = "key"): string {
  const fullKey = prefix + checkKey(key, field);
  if (fits(fullKey, maxTextBytes)) return fullKey;
  const remainingBytes = Math.max(0, maxTextBytes - Buffer.byteLength(prefix));
  const accepted = `a string of at most ${remainingBytes} bytes in UTF-8, because it follows the prefix ${JSON.stringify(prefix)} and the limit is at most ${maxTextBytes} bytes together. ${hashAdvice}`;
  throw new LockConfigError(field, key, accepted, fullKey);
}

/** Like `checkText`, but leaves room for a `suffix` that will be appended, such as a stripe number. */
export function checkTextBefore(suffix: string, field: string, value: unknown): string {
  return checkText(field, value, undefined, maxTextBytes - Buffer.byteLength(suffix));
}
