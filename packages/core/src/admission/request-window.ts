import type { LockRequest } from "../api/lock-request.js";
import { type Linked, LinkedList } from "../collections/linked-list.js";

/** The window is only smaller than this if calls would otherwise run out of time. */
const usualSize = 64;
const minSize = 4;
const maxSize = 1_024;
/**
 * Up to this latency, a backend that slows down under load is treated like a longer link. Without a bound, competing
 * processes would mistake each other's queues for distance, and keep enlarging their windows.
 */
const maxAssumedLinkMs = 200;
/** The target latency, as a multiple of the link's. A longer queue only costs memory and delays renewals. */
const headroom = 1.5;
/** A busy event loop can delay a reply by this much, so a shorter delay is no sign of a queue. */
const jitterMs = 50;
/** The weight of one reply in a moving average. */
const gain = 1 / 4;

/** Returns how many replies in a row a call needs. The bound keeps one large set from slowing down all other calls. */
export function stepsOf({ set, idStep }: LockRequest): number {
  if (idStep !== undefined) return 3;
  return set === undefined ? 1 : Math.min(set.keys?.length ?? 2, 8);
}

/** One request in flight. */
export class Slot implements Linked<Slot> {
  previous: Slot | undefined;
  next: Slot | undefined;
  readonly window: RequestWindow;
  readonly request: LockRequest;
  readonly sentAt: number;
  readonly sequence: number;
  /** The number of requests in flight when this one was sent, including itself. */
  readonly load: number;
  /** The latency of the last reply before this request was sent. */
  readonly earlierLatencyMs: number;

  constructor(window: RequestWindow, request: LockRequest, sentAt: number, sequence: number) {
    this.window = window;
    this.request = request;
    this.sentAt = sentAt;
    this.sequence = sequence;
    this.load = window.inFlight + 1;
    this.earlierLatencyMs = window.lastLatencyMs;
  }
}

/**
 * An adaptive limit on the requests in flight. By Little's law, a request that took `latency` with `load` requests in
 * flight shows that `load * target / latency` of them would take `target`. Each reply moves the limit towards that
 * number, so it grows on a long link and shrinks on a slow server.
 */
export class RequestWindow {
  readonly #slots = new LinkedList<Slot>();
  #size = usualSize;
  #sentCount = 0;
  /** The latency without a queue: that of the fastest reply since the backend was last idle. */
  #baseLatencyMs: number | undefined;
  /** The latency of the fastest reply since the load was last within the usual size. */
  #usualLatencyMs = 0;
  #lastLatencyMs = 0;
  #expectedLatencyMs = 0;

  get inFlight(): number {
    return this.#slots.size;
  }

  get hasRoom(): boolean {
    return this.#slots.size < Math.round(this.#size);
  }

  get lastLatencyMs(): number {
    return this.#lastLatencyMs;
  }

  /** A low estimate of how long the next request will take. */
  get expectedLatencyMs(): number {
    return this.#expectedLatencyMs;
  }

  /** True if requests spend most of their time behind each other. */
  get isCongested(): boolean {
    return this.#lastLatencyMs > 2 * (this.#baseLatencyMs ?? Number.POSITIVE_INFINITY) + jitterMs;
  }

  take(request: LockRequest, now: number): Slot {
    this.#sentCount += 1;
    const slot = new Slot(this, request, now, this.#sentCount);
    this.#slots.push(slot);
    return slot;
  }

  /** Frees a slot without learning from it. */
  free(slot: Slot): void {
    this.#slots.remove(slot);
  }

  /** Call this when the backend is idle. A slow period is then over, and the link may change before the next request. */
  restore(): void {
    this.#size = Math.max(this.#size, usualSize);
    this.#baseLatencyMs = undefined;
    this.#expectedLatencyMs = 0;
  }

  recordReply(slot: Slot, now: number): void {
    if (!this.#slots.has(slot)) return;
    const latencyMs = now - slot.sentAt;
    this.#lastLatencyMs = latencyMs;
    this.#baseLatencyMs = Math.min(this.#baseLatencyMs ?? latencyMs, latencyMs);
    this.#usualLatencyMs = Math.min(latencyMs, slot.load <= usualSize ? maxAssumedLinkMs : this.#usualLatencyMs);
    // One stall delays all requests in flight and says nothing about the next, so only a repeated delay counts.
    this.#expectedLatencyMs += gain * (Math.min(latencyMs, slot.earlierLatencyMs) - this.#expectedLatencyMs);
    const idealSize = this.#idealSize(slot.request, slot.load, latencyMs);
    // A fast reply under a light load does not show that the window is too large, nor a slow one that it is too small.
    const bound = idealSize < slot.load ? Math.min : Math.max;
    this.#approach(bound(idealSize, this.#size));
    this.#freeOvertaken(slot);
  }

  /** A request that timed out can only shrink the window. Under a light load, the window was not the reason. */
  recordFailure(slot: Slot, now: number): void {
    if (!this.#slots.has(slot) || this.inFlight < this.#size / 2) return;
    const idealSize = this.#idealSize(slot.request, this.inFlight, now - slot.sentAt);
    if (idealSize < Math.min(this.inFlight, this.#size)) this.#approach(idealSize);
  }

  #idealSize(request: LockRequest, load: number, latencyMs: number): number {
    const perMs = load / Math.max(latencyMs, 1);
    const baseMs = this.#baseLatencyMs ?? 0;
    const waitMs = request.waitTimeout === 0 ? Number.POSITIVE_INFINITY : request.waitTimeout / stepsOf(request);
    const timeoutMs = Math.min(waitMs, request.backendTimeout, request.ttl);
    const fillsLink = Math.max(usualSize, perMs * headroom * Math.max(baseMs, this.#usualLatencyMs));
    const meetsTimeout = perMs * Math.max(headroom * baseMs + jitterMs, timeoutMs / 4);
    return Math.min(fillsLink, meetsTimeout);
  }

  #approach(size: number): void {
    this.#size += gain * (Math.min(maxSize, Math.max(minSize, size)) - this.#size);
  }

  /**
   * A request that a whole window has overtaken is stuck for a reason of its own, such as a dead shard or connection.
   * Such requests would otherwise fill the window and block the keys that work.
   */
  #freeOvertaken({ sequence }: Slot): void {
    const oldestCounted = sequence - this.#size;
    for (let slot = this.#slots.first; slot && slot.sequence < oldestCounted; slot = this.#slots.first) this.free(slot);
  }
}
