// An attempt may be sent while fewer requests are in flight than the window allows:
//
//   window = min(ceiling, shrunk size)
//
// - The ceiling is the size that the backend declares. On a long link it grows for as long as the latency does not.
// - The shrunk size is unlimited until attempts spend over a quarter of their spare time behind other requests. It then
//   drops to the load that the backend answers in time, or to `minSize` after a timeout, and grows with timely replies.
//   It is unlimited again once the window has not been full for a second.
//
// A release is limited only by the ceiling. Beyond the first few requests, a `Pacer` also spreads the sending over turns
// of the event loop.
import type { LockRequest } from "../../api/lock-request.js";
import { LinkedList } from "../../collections/linked-list.js";
import { Ceiling } from "./ceiling.js";
import { Congestion } from "./congestion.js";
import { LinkEstimate, minSize } from "./link-estimate.js";
import { Pacer } from "./pacer.js";
import { type RequestKind, Slot } from "./slot.js";

/** With their releases, this many attempts keep a short link busy. */
const maxUnpacedAttempts = 64;
/** Large enough that the releases of all attempts of one turn, unpaced or in its portion, can leave without waiting. */
const maxUnpacedReleases = 192;

/** Counts the requests in flight, and limits them to the size that `Ceiling` and `Congestion` allow. */
export class RequestWindow {
  readonly link: LinkEstimate = new LinkEstimate();
  readonly #slots = new LinkedList<Slot>();
  readonly #ceiling = new Ceiling();
  readonly #congestion = new Congestion(this.#slots, this.link, this.#ceiling);
  readonly #pacers: Readonly<Record<RequestKind, Pacer>>;
  readonly #readDeclaredSize: () => number | undefined;
  #sentCount = 0;
  #releaseCount = 0;

  /**
   * `onRoom` is called when a pacer lets further requests leave, which happens on a timer rather than after a reply.
   */
  constructor(readDeclaredSize: () => number | undefined, onRoom: () => void) {
    this.#readDeclaredSize = readDeclaredSize;
    this.#pacers = { attempt: new Pacer(maxUnpacedAttempts, onRoom), release: new Pacer(maxUnpacedReleases, onRoom) };
  }

  get inFlight(): number {
    return this.#slots.size;
  }

  /** True if requests have lately waited behind each other. */
  get isCongested(): boolean {
    return this.#congestion.windowSize < this.#ceiling.fullSize || (this.link.rises > 0 && this.inFlight > minSize);
  }

  setSessionTimeout(timeoutMs: number): void {
    this.#ceiling.setSessionTimeout(timeoutMs);
  }

  /** A release never waits for attempts, because they may be waiting for the connection that it frees. */
  tryReserve(kind: RequestKind): boolean {
    if (this.inFlight > 0) this.#ceiling.setDeclaredSize(this.#readDeclaredSize(), this.#sentCount);
    const hasRoom =
      kind === "release" ? this.#releaseCount < this.#ceiling.fullSize : this.inFlight < this.#congestion.windowSize;
    const count = kind === "release" ? this.#releaseCount : this.inFlight - this.#releaseCount;
    // Until its first reply, a link may have any length.
    const latencyMs = this.link.expectedLatencyMs || this.link.lastLatencyMs || Number.POSITIVE_INFINITY;
    return hasRoom && this.#pacers[kind].tryTake(count, latencyMs);
  }

  take(request: LockRequest, kind: RequestKind, now: number): Slot {
    this.#sentCount += 1;
    const slot = new Slot(request, kind, now, this.#sentCount, this.inFlight + 1, this.link);
    if (kind === "release") {
      this.#releaseCount += 1;
    } else {
      this.#ceiling.recordAttempt(slot);
      this.#congestion.recordAttempt(slot);
    }
    this.#slots.push(slot);
    return slot;
  }

  /** Frees a slot without learning from it. */
  free(slot: Slot): void {
    if (!this.#slots.has(slot)) return;
    if (slot.kind === "release") this.#releaseCount -= 1;
    if (this.#slots.size >= this.#congestion.windowSize) this.#congestion.recordFullWindow();
    this.#slots.remove(slot);
  }

  recordReply(slot: Slot, now: number): void {
    if (!this.#isEvidence(slot)) return;
    const latencyMs = now - slot.sentAt;
    this.link.record(slot, latencyMs);
    const hasCeilingGrown = this.#ceiling.fit(slot, latencyMs, this.#congestion.windowSize);
    this.#congestion.recordReply(slot, latencyMs, hasCeilingGrown);
    while (this.#slots.first && this.#congestion.isStuck(this.#slots.first)) this.free(this.#slots.first);
  }

  recordFailure(slot: Slot, now: number): void {
    if (this.#isEvidence(slot)) this.#congestion.recordFailure(slot, now);
  }

  /**
   * True if the request's outcome may adjust the window. A release counts as load, but its latency is ignored, because
   * the backend may serve releases faster than attempts.
   */
  #isEvidence(slot: Slot): boolean {
    return slot.kind === "attempt" && this.#slots.has(slot);
  }
}
