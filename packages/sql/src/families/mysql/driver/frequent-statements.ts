import { monotonicNow } from "@dlock/core/adapter";

const windowMs = 1_000;
const minUsesPerWindow = 16;
/** Each attempt to prepare costs a round trip, and a server that has refused one is likely to refuse the next. */
const pauseAfterRefusalMs = 60_000;

/**
 * Decides which statements a connection prepares. Preparing saves the server parsing but costs a round trip, which a
 * first lock or a renewal on a slow link cannot afford. Many uses within a second prove that round trips are short.
 */
export class FrequentStatements {
  readonly #usesByText = new Map<string, { count: number; readonly since: number }>();
  #pausedUntil = Number.NEGATIVE_INFINITY;

  /** Once a statement is frequent, it stays so, because it is prepared by then. */
  isFrequent(text: string): boolean {
    return (this.#usesByText.get(text)?.count ?? 0) >= minUsesPerWindow;
  }

  /** Call this before the statement is sent. */
  recordUse(text: string): void {
    if (this.isFrequent(text)) return;
    const now = monotonicNow();
    if (now < this.#pausedUntil) return;
    const uses = this.#usesByText.get(text);
    if (uses !== undefined && now - uses.since <= windowMs) uses.count += 1;
    else this.#usesByText.set(text, { count: 1, since: now });
  }

  /** Call this if the server refused to prepare the statement. Those that are prepared already stay frequent. */
  recordRefusal(text: string): void {
    this.#usesByText.delete(text);
    this.#pausedUntil = monotonicNow() + pauseAfterRefusalMs;
  }
}
