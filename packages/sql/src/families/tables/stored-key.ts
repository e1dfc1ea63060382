import { createHash } from "node:crypto";

/** By default a decoder strips a leading U+FEFF, but in a key that is an ordinary character. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Converts a column value to a string. MySQL and MariaDB return text columns as bytes. */
export function textOf(value: unknown): string {
  return value instanceof Uint8Array ? decoder.decode(value) : String(value);
}

/** Keys up to this length are stored verbatim. */
const maxVerbatimBytes = 450;

/** Flags a name that is already in truncated form. No real key contains this character. */
const truncatedMarker = "\0";

/** The size of the key column in bytes. It fits the index limits of MySQL, MariaDB and PostgreSQL. */
export const storedKeyLength: number = maxVerbatimBytes + 65;

/**
 * Converts a key to the form in which a server stores it. A long key is truncated and followed by its hash. The result
 * is longer than any verbatim key, so the two forms cannot collide.
 */
export function storedKey(key: string): string {
  if (Buffer.byteLength(key) <= maxVerbatimBytes) return key;
  if (key.endsWith(truncatedMarker)) return key.slice(0, -truncatedMarker.length);
  const hash = createHash("sha256").update(key).digest("hex");
  return `${truncate(key)}~${hash}`;
}

/**
 * Returns a stand-in name for a truncated key, whose original cannot be recovered. `storedKey` maps that name back to
 * `stored`. Returns `undefined` if the key was not truncated.
 */
export function nameOfTruncated(stored: string): string | undefined {
  return Buffer.byteLength(stored) === storedKeyLength ? stored + truncatedMarker : undefined;
}

/**
 * Returns a stored key for one of dlock's internal rows. It cannot collide with a lock's key, because it is longer than
 * any verbatim key and shorter than any truncated key.
 */
export function reservedKey(name: string): string {
  return name.padEnd(maxVerbatimBytes + 1, "~");
}

/** Truncates the key at a character boundary and pads it to exactly `maxVerbatimBytes`. */
function truncate(key: string): string {
  const { read, written } = new TextEncoder().encodeInto(key, new Uint8Array(maxVerbatimBytes));
  return key.slice(0, read) + "~".repeat(maxVerbatimBytes - written);
}
