import type { LockRequest } from "../../api/lock-request.js";
import type { Linked } from "../../collections/linked-list.js";

export type RequestKind = "attempt" | "release";
type Link = { readonly lastLatencyMs: number; readonly rises: number };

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
  /** The latency of the last reply before this request was sent, and the link's `rises` at that time. */
  readonly earlierLatencyMs: number;
  readonly earlierRises: number;

  constructor(request: LockRequest, kind: RequestKind, sentAt: number, sequence: number, load: number, link: Link) {
    this.request = request;
    this.kind = kind;
    this.sentAt = sentAt;
    this.sequence = sequence;
    this.load = load;
    this.earlierLatencyMs = link.lastLatencyMs;
    this.earlierRises = link.rises;
  }
}

/** Returns how long one request of this call may take. */
export function timeLimitOf({ waitTimeout, backendTimeout, ttl, internal: { roundTrips = 1 } }: LockRequest): number {
  return Math.min(waitTimeout === 0 ? Number.POSITIVE_INFINITY : waitTimeout / roundTrips, backendTimeout, ttl);
}

/**
 * True if the delay is under an eighth of every timeout that applies to a hold. Renewals wait behind the same requests
 * as attempts, and must still be in time after several such delays.
 */
export function isHarmlessDelay(
  { backendTimeout, ttl }: LockRequest,
  delayMs: number,
  sessionTimeoutMs: number = ttl,
): boolean {
  return delayMs < Math.min(backendTimeout, ttl, sessionTimeoutMs) / 8;
}
