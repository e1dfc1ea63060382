import { isHarmlessDelay, type Slot, timeLimitOf } from "./slot.js";

/**
 * The smallest size to which congestion shrinks the window. So few requests do not queue behind each other, so their
 * latency is the "distance" to the backend: the round trip without a queue.
 */
export const minSize = 4;

/** What the replies have shown about the link to the backend. */
export class LinkEstimate {
  #distanceMs = 0;
  #lastLatencyMs = 0;
  #expectedLatencyMs = 0;
  #rises = 0;

  /** The latency without a queue. A window that keeps shrinking ends up measuring it again. */
  get distanceMs(): number {
    return this.#distanceMs;
  }

  get lastLatencyMs(): number {
    return this.#lastLatencyMs;
  }

  /** The number of round trips in a row in which the latency has risen steeply. */
  get rises(): number {
    return this.#rises;
  }

  /** A low estimate of how long the next request will take. */
  get expectedLatencyMs(): number {
    return this.#expectedLatencyMs;
  }

  record(slot: Slot, latencyMs: number): void {
    this.#lastLatencyMs = latencyMs;
    // One stall delays all requests in flight and says nothing about the next, so only a repeated delay counts.
    this.#expectedLatencyMs = Math.min(latencyMs, slot.earlierLatencyMs);
    // The first requests have no earlier reply to confirm their latency, so it is trusted if it is harmlessly short. If
    // it was too high, any faster reply corrects the distance.
    const isTrusted = slot.earlierLatencyMs === 0 && isHarmlessDelay(slot.request, latencyMs);
    const confirmedMs = isTrusted ? latencyMs : this.#expectedLatencyMs;
    this.#distanceMs = slot.load <= minSize ? confirmedMs : Math.min(this.#distanceMs, latencyMs);
    const steepRiseMs = Math.max(slot.earlierLatencyMs / 2, this.allowedQueueMs(slot) / 16);
    this.#rises = latencyMs - slot.earlierLatencyMs > steepRiseMs ? slot.earlierRises + 1 : 0;
  }

  allowedQueueMs(slot: Slot): number {
    // A request's spare time is its time limit minus the distance, and it may spend a quarter of that behind other
    // requests. The lower bounds are for a request without spare time: mere jitter must not look like a queue, or the
    // window would never grow again.
    return Math.max(1, this.#distanceMs / 2, timeLimitOf(slot.request) - this.#distanceMs) / 4;
  }
}
