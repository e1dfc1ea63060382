import { isHarmlessDelay, type Slot } from "./slot.js";

/** The size for a backend that declares none. It fits a burst of a thousand calls on top of a busy, long link. */
const defaultSize = 2_048;
/** A latency below this multiple of that under a light load shows that the backend has capacity to spare. */
const maxSlowdown = 1.25;
/** A full window that cannot grow measures the latency under a light load this often. That costs half a round trip. */
const lightLoadIntervalMs = 5_000;

/** The window's size without congestion: the declared one, or more if that does not slow down a long link. */
export class Ceiling {
  #declaredSize = defaultSize;
  /** This is infinite until a lock is granted on a session that is shorter than the requested ttl. */
  #sessionTimeoutMs = Number.POSITIVE_INFINITY;
  /** What a long link has added to the declared size. */
  #extraSize = 0;
  /** The requests that were sent under another declared size say nothing about this one. */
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

  /** Moves the full size by one request, between the declared size and the default. Returns true if it has grown. */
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
