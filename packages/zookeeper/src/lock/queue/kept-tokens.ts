import type { FencingToken } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";

/** How long a token stays cached after its last use. A forced release polls several times a second. */
const keptFor = 600_000;

/**
 * Caches the tokens by which forced releases in this process identify holds. A node does not store its token, which is
 * its czxid plus the offset. If the offset grew during a hold, a forced release would compute a larger token and
 * mistake the same hold for its successor.
 */
export class KeptTokens {
  /** Ordered from least to most recently used. */
  readonly #kept = new Map<string, { readonly token: FencingToken; readonly until: number }>();

  of(hold: string): FencingToken | undefined {
    return this.#kept.get(hold)?.token;
  }

  keep(hold: string, token: FencingToken): void {
    const now = monotonicNow();
    this.#kept.delete(hold);
    for (const [other, { until }] of this.#kept) {
      if (until > now) break;
      this.#kept.delete(other);
    }
    this.#kept.set(hold, { token, until: now + keptFor });
  }
}
