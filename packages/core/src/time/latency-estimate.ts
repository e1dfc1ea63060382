/** A busy event loop, here or on the server, can delay a reply by this much. */
const hiccup = 50;

/** Tracks the backend's current latency, to distinguish a request that is merely in flight from one that is overdue. */
export class LatencyEstimate {
  /** `undefined` until the first reply. */
  #usual: number | undefined;

  /** True once the backend has replied at least once. */
  get isKnown(): boolean {
    return this.#usual !== undefined;
  }

  answered(took: number): void {
    // The estimate at most doubles per reply but drops immediately, because a slow request may have included
    // connecting.
    this.#usual = Math.min(took, 2 * Math.max(this.#usual ?? took, 1));
  }

  /** True if a request that was sent `elapsedMs` ago should have had its reply by now. */
  isOverdue(unanswered: number): boolean {
    return this.#usual === undefined || unanswered > Math.max(hiccup, 4 * this.#usual);
  }
}
