import { monotonicNow } from "@dlock/core/adapter";

const windowMs = 1_000;
const minUsesPerWindow = 16;

/**
 * Decides which statements a connection prepares. Preparing saves the server parsing but costs a round trip, which a
 * first lock or a renewal on a slow link cannot afford. Many uses within a second prove that round trips are short.
 */
export class FrequentStatements {
  readonly #usesByText = new Map<string, { count: number; readonly since: number }>();

  /** Once a statement is frequent, it stays so, because it is prepared by then. */
  isFrequent(text: string): boolean {
    return (this.#usesByText.get(text)?.count ?? 0) >= minUsesPerWindow;
  }

  /** Call this before the statement is sent. */
  recordUse(text: string): void {
    if (this.isFrequent(text)) return;
    const now = monotonicNow();
    const uses = this.#usesByText.get(text);
    if (uses !== undefined && now - uses.since <= windowMs) uses.count += 1;
    else this.#usesByText.set(text, { count: 1, since: now });
  }
}
