import { fitsPattern } from "../contract/key-pattern.js";

/** The most patterns that are derived from keys. Keys may begin with the name of a customer. */
const mostDerived = 100;

/** Finds the pattern of a key. The patterns are few, however many keys there are. */
export class KeyPatterns {
  readonly given: readonly string[];
  readonly #derived = new Set<string>();

  constructor(given: readonly string[]) {
    this.given = [...given];
  }

  /** Returns the first given pattern that fits; otherwise `stock:*` for `stock:42`; otherwise `*`. */
  of(key: string): string {
    const given = this.given.find((pattern) => fitsPattern(pattern, key));
    if (given !== undefined) return given;
    const derived = `${key.slice(0, key.indexOf(":") + 1)}*`;
    if (this.#derived.size < mostDerived) this.#derived.add(derived);
    return this.#derived.has(derived) ? derived : "*";
  }
}
