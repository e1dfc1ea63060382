import type { LockRequest } from "../../api/lock-request.js";
import { type Linked, LinkedList } from "../../collections/linked-list.js";
import { monotonicNow } from "../../time/clock.js";
import { Pacer } from "./pacer.js";

/** The size for a backend that declares none. It fits a burst of a thousand calls on top of a busy, long link. */
const defaultSize = 2_048;
/** With their releases, this many attempts keep a short link busy. */
const maxUnpacedAttempts = 64;
/** The releases of one turn's attempts need not wait. */
const maxUnpacedReleases = 192;
/** This few requests do not queue behind each other, so their latency is the distance to the backend. */
const minSize = 4;
/** A link can become this long at any moment. A steady latency below this is no sign of a queue. */
const maxDistanceMs = 750;
/** A latency below this multiple of that under a light load shows that the backend has capacity to spare. */
const maxSlowdown = 1.25;
/** A full window that cannot grow measures the latency under a light load this often. That costs half a round trip. */
const lightLoadIntervalMs = 5_000;
/** How many of the newest requests are compared with a late one. Comparing all would slow down a surge. */
const sampleSize = 128;

/** An overload is over once it has shown no sign for this long. */
export const recoveryMs = 1_000;

/** Returns how long one request of this call may take. */
function timeLimitOf({ waitTimeout, backendTimeout, ttl, internal: { roundTrips = 1 } }: LockRequest): number {
  return Math.min(waitTimeout === 0 ? Number.POSITIVE_INFINITY : waitTimeout / roundTrips, backendTimeout, ttl);
}

/** True if renewals, which wait behind the same requests, would still be in time after several such delays. */
function isHarmlessDelay({ backendTimeout, ttl }: LockRequest, delayMs: number): boolean {
  return delayMs < Math.min(backendTimeout, ttl) / 8;
}

export type RequestKind = "attempt" | "release";

/** One request in flight. */
export class Slot implements Linked<Slot> {
  previous: Slot | undefined;
  next: Slot | undefined;
  readonly request: LockRequest;
  readonly kind: RequestKind;
  readonly sentAt: number;
  readonly sequence: number;
  /** The number of requests in flight when this one was sent, including itself. */
  readonly load: number;
  /** The latency of the last reply before this request was sent, and the window's `rises` at that time. */
  readonly earlierLatencyMs: number;
  readonly earlierRises: number;

  constructor(window: RequestWindow, request: LockRequest, kind: RequestKind, sentAt: number, sequence: number) {
    this.request = request;
    this.kind = kind;
    this.sentAt = sentAt;
    this.sequence = sequence;
    this.load = window.inFlight + 1;
    this.earlierLatencyMs = window.lastLatencyMs;
    this.earlierRises = window.rises;
  }
}

/**
 * Limits the requests in flight. The window keeps its full size, however far away the backend is, until requests run
 * out of time behind each other. It then shrinks to what the backend answers in time, and grows with timely replies.
 * The full size is the declared one, or more if a long link needs more and the load does not slow down the replies.
 */
export class RequestWindow {
  readonly #slots = new LinkedList<Slot>();
  readonly #pacers: Readonly<Record<RequestKind, Pacer>>;
  readonly #readDeclaredSize: () => number | undefined;
  #declaredSize = defaultSize;
  /** What a long link has added to the declared size. */
  #extraSize = 0;
  #shrunkSize = Number.POSITIVE_INFINITY;
  #lastFullAt = Number.NEGATIVE_INFINITY;
  #sentCount = 0;
  /** The requests that were sent under another declared size say nothing about this one. */
  #sentBeforeResize = 0;
  #releaseCount = 0;
  #newestAnswered = 0;
  /** The latency without a queue. A window that keeps shrinking ends up measuring it again. */
  #distanceMs = 0;
  /** The latency of the last request that was sent under a light load, which is half of the declared size. */
  #lightLatencyMs = 0;
  #lightLoadAt = 0;
  /** True until the next request has been sent under a light load, to find out whether the link has become longer. */
  #needsLightLoad = false;
  #lastLatencyMs = 0;
  #expectedLatencyMs = 0;
  #rises = 0;

  /** `onRoom` is called when time alone has made room. */
  constructor(readDeclaredSize: () => number | undefined, onRoom: () => void) {
    this.#readDeclaredSize = readDeclaredSize;
    this.#pacers = { attempt: new Pacer(maxUnpacedAttempts, onRoom), release: new Pacer(maxUnpacedReleases, onRoom) };
  }

  get #fullSize(): number {
    return this.#declaredSize + this.#extraSize;
  }

  get #size(): number {
    return Math.min(this.#shrunkSize, this.#needsLightLoad ? this.#lightLoad : this.#fullSize);
  }

  get #lightLoad(): number {
    return Math.ceil(this.#declaredSize / 2);
  }

  get distanceMs(): number {
    return this.#distanceMs;
  }

  get inFlight(): number {
    return this.#slots.size;
  }

  /** True if requests have lately waited behind each other. */
  get isCongested(): boolean {
    return this.#size < this.#fullSize || (this.#rises > 0 && this.inFlight > minSize);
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

  /** A release never waits for attempts, because they may be waiting for the connection that it frees. */
  tryReserve(kind: RequestKind): boolean {
    if (this.inFlight > 0) this.#updateDeclaredSize();
    const hasRoom = kind === "release" ? this.#releaseCount < this.#fullSize : this.inFlight < this.#size;
    const count = kind === "release" ? this.#releaseCount : this.inFlight - this.#releaseCount;
    // Until its first reply, a link may have any length.
    const latencyMs = this.#expectedLatencyMs || this.#lastLatencyMs || Number.POSITIVE_INFINITY;
    return hasRoom && this.#pacers[kind].tryTake(count, latencyMs);
  }

  take(request: LockRequest, kind: RequestKind, now: number): Slot {
    if (kind === "release") this.#releaseCount += 1;
    else if (now - this.#lastFullAt > recoveryMs) this.#shrunkSize = Number.POSITIVE_INFINITY;
    this.#sentCount += 1;
    const slot = new Slot(this, request, kind, now, this.#sentCount);
    if (kind === "attempt" && slot.load <= this.#lightLoad) {
      this.#lightLoadAt = now;
      this.#needsLightLoad = false;
    }
    this.#slots.push(slot);
    return slot;
  }

  /** Frees a slot without learning from it. */
  free(slot: Slot): void {
    if (!this.#slots.has(slot)) return;
    if (slot.kind === "release") this.#releaseCount -= 1;
    if (this.#slots.size >= this.#size) this.#lastFullAt = monotonicNow();
    this.#slots.remove(slot);
  }

  recordReply(slot: Slot, now: number): void {
    if (!this.#isEvidence(slot)) return;
    const latencyMs = now - slot.sentAt;
    this.#lastLatencyMs = latencyMs;
    // One stall delays all requests in flight and says nothing about the next, so only a repeated delay counts.
    this.#expectedLatencyMs = Math.min(latencyMs, slot.earlierLatencyMs);
    // The first requests have no earlier reply to confirm their delay. Any faster reply corrects the distance.
    const isTrusted = slot.earlierLatencyMs === 0 && isHarmlessDelay(slot.request, latencyMs);
    const confirmedMs = isTrusted ? latencyMs : this.#expectedLatencyMs;
    this.#distanceMs = slot.load <= minSize ? confirmedMs : Math.min(this.#distanceMs, latencyMs);
    // A request may spend a quarter of the time that the distance leaves it behind other requests. If it leaves none,
    // mere jitter must not look like a queue, or the window would never grow again.
    const allowedMs = Math.max(1, this.#distanceMs / 2, timeLimitOf(slot.request) - this.#distanceMs) / 4;
    const queueShare = (latencyMs - this.#distanceMs) / allowedMs;
    const hasRisen = latencyMs - slot.earlierLatencyMs > Math.max(slot.earlierLatencyMs / 2, allowedMs / 16);
    this.#rises = hasRisen ? slot.earlierRises + 1 : 0;
    const hasGrown = slot.sequence > this.#sentBeforeResize && this.#fitFullSize(slot, latencyMs);
    if (!hasGrown && queueShare > 1 && this.#isQueueToBlame(slot, allowedMs)) {
      // By Little's law, the latency is proportional to the load.
      this.#shrink(slot, latencyMs, (slot.load * (this.#distanceMs + allowedMs)) / latencyMs);
    } else if (this.#size * queueShare < slot.load) {
      // The attempt will be followed by a release, so this doubles the window with each round trip.
      this.#shrunkSize += 2;
    }
    this.#newestAnswered = Math.max(this.#newestAnswered, slot.sequence);
    this.#freeOvertaken();
  }

  recordFailure(slot: Slot, now: number): void {
    const limitMs = timeLimitOf(slot.request);
    const waitedMs = now - slot.sentAt;
    // A call that has less time than other requests take says nothing new. Their replies show whether there is a queue.
    const hasRunOutOfTime = waitedMs > limitMs / 2 && limitMs > this.#lastLatencyMs;
    if (this.#isEvidence(slot) && hasRunOutOfTime && !this.#isOvertaken(slot)) this.#shrink(slot, waitedMs, minSize);
  }

  #updateDeclaredSize(): void {
    const declared = this.#readDeclaredSize();
    const size = declared !== undefined && declared >= 1 ? declared : defaultSize;
    if (size === this.#declaredSize) return;
    this.#declaredSize = size;
    this.#extraSize = 0;
    this.#sentBeforeResize = this.#sentCount;
  }

  /** Releases add to the load, but they may take a faster way than attempts. */
  #isEvidence(slot: Slot): boolean {
    return slot.kind === "attempt" && this.#slots.has(slot);
  }

  /** Moves the full size by one request, between the declared size and the default. Returns true if it has grown. */
  #fitFullSize(slot: Slot, latencyMs: number): boolean {
    if (slot.load <= this.#lightLoad) this.#lightLatencyMs = latencyMs;
    const isNeeded = this.#size === this.#fullSize && slot.load > (3 / 4) * this.#fullSize;
    const mayGrow = this.#fullSize < defaultSize && isHarmlessDelay(slot.request, latencyMs);
    const grows = isNeeded && mayGrow && latencyMs < maxSlowdown * this.#lightLatencyMs;
    this.#extraSize = Math.max(0, this.#extraSize + (grows ? 1 : -1));
    const isStuck = isNeeded && mayGrow && this.#extraSize === 0;
    if (isStuck && slot.sentAt - this.#lightLoadAt > lightLoadIntervalMs) this.#needsLightLoad = true;
    return grows;
  }

  /**
   * Waiting for the first timeout would be too late, because all requests sent until then would time out too. A stall
   * or a longer link raises the latency at most twice, once for each direction, whereas a queue keeps raising it.
   */
  #isQueueToBlame(slot: Slot, allowedMs: number): boolean {
    const isLimiting = this.#size < this.#fullSize || this.inFlight >= this.#size;
    const isQueueGrowing = this.#rises > 2;
    const isLateAgain = this.#lastLatencyMs > maxDistanceMs && slot.earlierLatencyMs > this.#distanceMs + allowedMs / 2;
    return isLimiting || isQueueGrowing || (isLateAgain && !this.#isOvertaken(slot));
  }

  /** Such a request may be slow for a reason of its own. If there is a queue, the newest reply shows it too. */
  #isOvertaken({ sequence }: Slot): boolean {
    return sequence < this.#newestAnswered;
  }

  #shrink(slot: Slot, delayMs: number, fittingSize: number): void {
    // The window is not to blame for a request that had few others ahead of it, or that just as many have overtaken.
    if (slot.load <= minSize || slot.sequence + slot.load < this.#newestAnswered) return;
    // The delay may be mere distance. A smaller window would not help this call, and would make more patient ones fail.
    if (delayMs <= maxDistanceMs && this.#isImpatient(slot)) return;
    this.#shrunkSize = Math.min(this.#shrunkSize, Math.max(minSize, Math.floor(fittingSize)));
    this.#lastFullAt = monotonicNow();
  }

  /** True if most of the newest attempts have more time. The window serves the majority. */
  #isImpatient({ request }: Slot): boolean {
    const limitMs = timeLimitOf(request);
    let patientLead = 0;
    for (let other = this.#slots.last, count = 0; other && count < sampleSize; other = other.previous, count++) {
      if (other.kind === "attempt") patientLead += timeLimitOf(other.request) > limitMs ? 1 : -1;
    }
    return patientLead > 0;
  }

  /**
   * A request that a whole window has overtaken is stuck for a reason of its own, such as a dead shard or connection.
   * Such requests would otherwise fill the window and block the keys that work.
   */
  #freeOvertaken(): void {
    const oldestCounted = this.#newestAnswered - this.#size;
    for (let slot = this.#slots.first; slot && slot.sequence < oldestCounted; slot = this.#slots.first) this.free(slot);
  }
}
