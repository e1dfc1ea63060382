import { matchesPattern } from "../contract/key-pattern.js";
import { withoutGateTag, withoutMarkTag } from "../contract/mark-key.js";

/**
 * Limits the cardinality of patterns derived from keys, because a key may start with a customer's name, for example.
 */
const maxDerivedPatterns = 100;

/** Maps keys to a bounded number of patterns, for use as low-cardinality attributes. */
export class KeyPatterns {
  readonly configured: readonly string[];
  readonly #derived = new Set<string>();

  constructor(configured: readonly string[]) {
    this.configured = [...configured];
  }

  /**
   * Returns the first configured pattern that matches. Otherwise derives one, such as `stock:*` for `stock:42`, and
   * falls back to `*`.
   */
  of(lockKey: string): string {
    // The tag of a helper lock contains a colon, which would make the whole key a pattern.
    const key = withoutMarkTag(withoutGateTag(lockKey));
    const configured = this.configured.find((pattern) => matchesPattern(pattern, key));
    if (configured !== undefined) return configured;
    const derived = `${key.slice(0, key.indexOf(":") + 1)}*`;
    if (this.#derived.size < maxDerivedPatterns) this.#derived.add(derived);
    return this.#derived.has(derived) ? derived : "*";
  }
}
