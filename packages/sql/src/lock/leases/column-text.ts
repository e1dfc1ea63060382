/** By default a decoder drops U+FEFF at the start, which is a part of a key like any other character. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Returns the text in a column: MySQL and MariaDB answer with bytes. */
export function textOf(value: unknown): string {
  return value instanceof Uint8Array ? decoder.decode(value) : String(value);
}
