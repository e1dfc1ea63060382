/** A busy event loop, here or on the server, can delay a reply by this much. */
const minOverdueMs = 50;

/** Tracks the backend's current latency, to distinguish a request that is merely in flight from one that is overdue. */
export class LatencyEstimate {
  /** `undefined` until the first reply. */
  #typicalMs: number | undefined;
  #previousMs = 0;

  /** True once the backend has replied at least once. */
  get isKnown(): boolean {
    return this.#typicalMs !== undefined;
  }

  /** The latency that both of the last two replies reached. One slow reply, as after a handshake, does not raise it. */
  get sustainedMs(): number {
    return Math.min(this.#previousMs, this.#typicalMs ?? 0);
  }

  recordReply(latencyMs: number): void {
    this.#previousMs = this.#typicalMs ?? 0;
    // A fast reply lowers the estimate immediately. A slow reply at most doubles it, because that request may have had
    // to connect first.
    this.#typicalMs = Math.min(latencyMs, 2 * Math.max(this.#typicalMs ?? latencyMs, 1));
  }

  /** True if a request that was sent `elapsedMs` ago should have had its reply by now. */
  isOverdue(elapsedMs: number): boolean {
    return this.#typicalMs === undefined || elapsedMs > Math.max(minOverdueMs, 4 * this.#typicalMs);
  }
}
