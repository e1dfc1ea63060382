import type { LinkedList } from "../../collections/linked-list.js";
import { monotonicNow } from "../../time/clock.js";
import type { Ceiling } from "./ceiling.js";
import { type LinkEstimate, minSize } from "./link-estimate.js";
import { type Slot, timeLimitOf } from "./slot.js";

/** The network's round trip can rise to this at any moment, so a steady latency below it is no sign of a queue. */
const maxDistanceMs = 750;
/** How many of the newest requests `#isImpatient` looks at. Looking at all of them would slow down a surge. */
const sampleSize = 128;

/** An overload is over once it has shown no sign for this long. */
export const recoveryMs = 1_000;

/**
 * Keeps the window at its ceiling, however far away the backend is, until requests run out of time behind each other.
 * The window then shrinks to what the backend answers in time, and grows with timely replies.
 */
export class Congestion {
  readonly #slots: LinkedList<Slot>;
  readonly #link: LinkEstimate;
  readonly #ceiling: Ceiling;
  #shrunkSize = Number.POSITIVE_INFINITY;
  #lastFullAt = Number.NEGATIVE_INFINITY;
  #newestAnswered = 0;

  constructor(slots: LinkedList<Slot>, link: LinkEstimate, ceiling: Ceiling) {
    this.#slots = slots;
    this.#link = link;
    this.#ceiling = ceiling;
  }

  get windowSize(): number {
    return Math.min(this.#shrunkSize, this.#ceiling.size);
  }

  recordAttempt({ sentAt }: Slot): void {
    if (sentAt - this.#lastFullAt > recoveryMs) this.#shrunkSize = Number.POSITIVE_INFINITY;
  }

  recordFullWindow(): void {
    this.#lastFullAt = monotonicNow();
  }

  recordReply(slot: Slot, latencyMs: number, hasCeilingGrown: boolean): void {
    const allowedMs = this.#link.allowedQueueMs(slot);
    const queueShare = (latencyMs - this.#link.distanceMs) / allowedMs;
    if (!hasCeilingGrown && queueShare > 1 && this.#isQueueToBlame(slot, allowedMs)) {
      // By Little's law, the latency is proportional to the load.
      this.#shrink(slot, latencyMs, (slot.load * (this.#link.distanceMs + allowedMs)) / latencyMs);
    } else if (this.windowSize * queueShare < slot.load) {
      // Each attempt is followed by a release, so half of the window is attempts. Adding 2 for each of their replies
      // doubles the window with each round trip.
      this.#shrunkSize += 2;
    }
    this.#newestAnswered = Math.max(this.#newestAnswered, slot.sequence);
  }

  recordFailure(slot: Slot, now: number): void {
    const limitMs = timeLimitOf(slot.request);
    const waitedMs = now - slot.sentAt;
    // If a call's time limit is below the current latency, it was bound to fail, so its failure does not shrink the
    // window. The replies to other requests show whether there is a queue.
    const hasRunOutOfTime = waitedMs > limitMs / 2 && limitMs > this.#link.lastLatencyMs;
    if (hasRunOutOfTime && !this.#isOvertaken(slot)) this.#shrink(slot, waitedMs, minSize);
  }

  /**
   * True if a request that was sent a whole window later has been answered. This request is then stuck for a reason of
   * its own, such as a dead shard or connection. If such requests kept their slots, they would fill the window and
   * block the keys that work.
   */
  isStuck({ sequence }: Slot): boolean {
    return sequence < this.#newestAnswered - this.windowSize;
  }

  /**
   * Decides whether a late reply was caused by a queue of our own requests. Waiting for the first timeout would be too
   * late, because all requests sent until then would time out too. A stall or a longer link raises the latency in at
   * most two round trips, once for each direction, whereas a queue keeps raising it.
   */
  #isQueueToBlame(slot: Slot, allowedMs: number): boolean {
    const isLimiting = this.windowSize < this.#ceiling.fullSize || this.#slots.size >= this.windowSize;
    const { rises, lastLatencyMs, distanceMs } = this.#link;
    const isQueueGrowing = rises > 2;
    const isLateAgain = lastLatencyMs > maxDistanceMs && slot.earlierLatencyMs > distanceMs + allowedMs / 2;
    return isLimiting || isQueueGrowing || (isLateAgain && !this.#isOvertaken(slot));
  }

  /**
   * True if a later request has been answered first. This request may then be slow for a reason of its own, and can be
   * ignored: if there is a queue, the newest reply shows it too.
   */
  #isOvertaken({ sequence }: Slot): boolean {
    return sequence < this.#newestAnswered;
  }

  #shrink(slot: Slot, delayMs: number, fittingSize: number): void {
    // Our own queue did not delay a request that had only a few others ahead of it. Nor did it delay one that has been
    // overtaken by more requests than were ahead of it.
    if (slot.load <= minSize || slot.sequence + slot.load < this.#newestAnswered) return;
    // A delay this short may be the network's round trip alone. A smaller window would then not help this call, and
    // would make the calls with longer time limits fail.
    if (delayMs <= maxDistanceMs && this.#isImpatient(slot)) return;
    this.#shrunkSize = Math.min(this.#shrunkSize, Math.max(minSize, Math.floor(fittingSize)));
    this.#lastFullAt = monotonicNow();
  }

  /**
   * True if most of the newest attempts have a longer time limit than this one. The window is sized for the majority.
   */
  #isImpatient({ request }: Slot): boolean {
    const limitMs = timeLimitOf(request);
    let patientLead = 0;
    for (let other = this.#slots.last, count = 0; other && count < sampleSize; other = other.previous, count++) {
      if (other.kind === "attempt") patientLead += timeLimitOf(other.request) > limitMs ? 1 : -1;
    }
    return patientLead > 0;
  }
}
