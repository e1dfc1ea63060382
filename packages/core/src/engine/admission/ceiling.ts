import { isHarmlessDelay, type Slot } from "./slot.js";

/** The size for a backend that declares none. It fits a burst of a thousand calls on top of a busy, long link. */
const defaultSize = 2_048;
/** The backend has capacity to spare while its latency is less than this many times the latency under a light load. */
const maxSlowdown = 1.25;
/**
 * If the window is full but does not grow, the latency under a light load is measured again this often. Each
 * measurement holds attempts back for half a round trip.
 */
const lightLoadIntervalMs = 5_000;

/**
 * The most requests that may be in flight without congestion. It starts at the size that the backend declares. On a
 * link with a long round trip, it grows for as long as more requests do not raise the latency.
 */
export class Ceiling {
  #declaredSize = defaultSize;
  /** This is infinite until a lock is granted on a session that is shorter than the requested ttl. */
  #sessionTimeoutMs = Number.POSITIVE_INFINITY;
  /** What a long link has added to the declared size. */
  #extraSize = 0;
  /**
   * How many requests had been sent when the declared size last changed. Their replies say nothing about the new size.
   */
  #sentBeforeResize = 0;
  /** The latency of the last request that was sent under a light load, which is half of the declared size. */
  #lightLatencyMs = 0;
  #lightLoadAt = 0;
  /** True until the next request has been sent under a light load, to find out whether the link has become longer. */
  #needsLightLoad = false;

  get fullSize(): number {
    return this.#declaredSize + this.#extraSize;
  }

  /** The full size, except while a light load is being measured. */
  get size(): number {
    return this.#needsLightLoad ? this.#lightLoad : this.fullSize;
  }

  get #lightLoad(): number {
    return Math.ceil(this.#declaredSize / 2);
  }

  setDeclaredSize(declared: number | undefined, sentCount: number): void {
    const size = declared !== undefined && declared >= 1 ? declared : defaultSize;
    if (size === this.#declaredSize) return;
    this.#declaredSize = size;
    this.#extraSize = 0;
    this.#sentBeforeResize = sentCount;
  }

  setSessionTimeout(timeoutMs: number): void {
    this.#sessionTimeoutMs = timeoutMs;
  }

  recordAttempt({ load, sentAt }: Slot): void {
    if (load > this.#lightLoad) return;
    this.#lightLoadAt = sentAt;
    this.#needsLightLoad = false;
  }

  /**
   * Adjusts the full size after a reply, and returns true if it has grown. It grows by one, up to `defaultSize`, if the
   * window was nearly full and the reply was still fast. Otherwise it shrinks by one, down to the declared size.
   */
  fit(slot: Slot, latencyMs: number, windowSize: number): boolean {
    if (slot.sequence <= this.#sentBeforeResize) return false;
    if (slot.load <= this.#lightLoad) this.#lightLatencyMs = latencyMs;
    const isNeeded = windowSize === this.fullSize && slot.load > (3 / 4) * this.fullSize;
    const mayGrow = this.fullSize < defaultSize && isHarmlessDelay(slot.request, latencyMs, this.#sessionTimeoutMs);
    const grows = isNeeded && mayGrow && latencyMs < maxSlowdown * this.#lightLatencyMs;
    this.#extraSize = Math.max(0, this.#extraSize + (grows ? 1 : -1));
    const isStuck = isNeeded && mayGrow && this.#extraSize === 0;
    if (isStuck && slot.sentAt - this.#lightLoadAt > lightLoadIntervalMs) this.#needsLightLoad = true;
    return grows;
  }
}
