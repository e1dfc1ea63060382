import { Buffer } from "node:buffer";

/** The KEYS of a script call. A list caches its encoding, because a lock sends the same keys with every request. */
export class KeyList {
  readonly names: readonly string[];
  readonly #prefix: KeyList | undefined;
  #encoded: string | undefined;

  /** With `prefix`, the list starts with the names of that list and shares their encoding. */
  constructor(names: readonly string[], prefix?: KeyList) {
    this.names = prefix === undefined ? names : [...prefix.names, ...names];
    this.#prefix = prefix;
  }

  /** The names as RESP bulk strings. They are encoded on first use, because node-redis encodes its commands itself. */
  get encoded(): string {
    this.#encoded ??= this.#encode();
    return this.#encoded;
  }

  #encode(): string {
    const ownNames = this.names.slice(this.#prefix?.names.length);
    return (this.#prefix?.encoded ?? "") + ownNames.map(bulkString).join("");
  }
}

/** Encodes one argument of a command as a RESP bulk string. */
export function bulkString(argument: string | number): string {
  const text = String(argument);
  return `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
}
