/** By default a decoder strips a leading U+FEFF, but in a key that is an ordinary character. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Converts a column value to a string. MySQL and MariaDB return text columns as bytes. */
export function textOf(value: unknown): string {
  return value instanceof Uint8Array ? decoder.decode(value) : String(value);
}
