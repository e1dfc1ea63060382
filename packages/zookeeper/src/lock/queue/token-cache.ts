import type { FencingToken } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";

/** How long a token stays cached after its last use. A forced release polls several times a second. */
const retentionMs = 600_000;

/**
 * Caches the tokens by which forced releases in this process identify holds. A node does not store its token, which is
 * its czxid plus the offset. If the offset grew during a hold, a forced release would compute a larger token and
 * mistake the same hold for its successor.
 */
export class TokenCache {
  /** Ordered from least to most recently used. */
  readonly #entries = new Map<string, { readonly token: FencingToken; readonly until: number }>();

  get(holdId: string): FencingToken | undefined {
    return this.#entries.get(holdId)?.token;
  }

  set(holdId: string, token: FencingToken): void {
    const now = monotonicNow();
    this.#entries.delete(holdId);
    for (const [oldestId, { until }] of this.#entries) {
      if (until > now) break;
      this.#entries.delete(oldestId);
    }
    this.#entries.set(holdId, { token, until: now + retentionMs });
  }
}
