import { isForbiddenInName } from "../../client/protocol/name-characters.js";

/** `.` and `..` are not valid path segments, and `/zookeeper` is the server's own node. */
const reserved = /^(?:\.{1,2}|zookeeper)$/;

/** A fast path for typical keys, which need no encoding. */
const plain = /^[\w:.-]+$/;

/**
 * The name of the node that stores the fencing token offset. No key maps to it, because `%of` is not a valid escape.
 */
export const offsetName = "%offset";

/**
 * Maps a key to a unique node name by percent-encoding `%` and every character that ZooKeeper rejects, as UTF-8.
 * `decodeURIComponent` reverses the mapping.
 */
export function nodeName(key: string): string {
  if (reserved.test(key)) return percentEncode(key.slice(0, 1)) + nodeName(key.slice(1));
  if (plain.test(key)) return key;
  return Array.from(key, (character) =>
    isForbiddenInName(character) || character === "%" ? percentEncode(character) : character,
  ).join("");
}

/** Returns the key that maps to this node name, or `undefined` if no key does. */
export function keyOf(name: string): string | undefined {
  try {
    const key = decodeURIComponent(name);
    return nodeName(key) === name ? key : undefined;
  } catch {
    return undefined;
  }
}

/** Encodes every character, including the ASCII characters that `encodeURIComponent` leaves unchanged. */
function percentEncode(text: string): string {
  return Buffer.from(text).toString("hex").toUpperCase().replaceAll(/../g, "%$&");
}
