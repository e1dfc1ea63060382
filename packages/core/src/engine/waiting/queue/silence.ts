import { isReplyOverdue, maxHiccupMs, type Silence } from "../../../api/timeout-error.js";
import { monotonicNow } from "../../../time/clock.js";
import type { LatencyEstimate } from "../../../time/latency-estimate.js";
import type { Bid } from "../bid.js";
import type { Outage, Waiter } from "../waiter.js";

/** Only this many bids are examined, because thousands of calls may time out together, and each of them asks. */
const maxSamples = 100;

/** Returns what the backend owes the bids of a queue. */
export function outageOf(bids: readonly Bid[]): Outage {
  const sample = bids.slice(0, maxSamples);
  return {
    since: Math.min(...sample.map(({ silentSince }) => silentSince)),
    failure: sample.find(({ failure }) => failure !== undefined)?.failure,
    // The bids are admitted in order, so the first one tells.
    noEffect: bids[0]?.hasSent !== true,
  };
}

/** True if a request has failed, or has been without a reply for much longer than a busy server needs. */
export function isInOutage(bids: readonly Bid[], latency: LatencyEstimate): boolean {
  const { since, failure } = outageOf(bids);
  const silentMs = monotonicNow() - since;
  return failure !== undefined || (silentMs > maxHiccupMs && latency.isOverdue(silentMs));
}

/** Returns how long a call that has timed out was waiting for a reply, if it was. */
export function silenceFor(waiter: Waiter, bids: readonly Bid[], latency: LatencyEstimate): Silence | undefined {
  const { request, since, deadline } = waiter;
  const durationMs = deadline - Math.max(since, Math.min(...bids.slice(0, maxSamples).map(oldestRequestAt)));
  // Either no reply is outstanding, or this process was slow and only sent the request after the deadline.
  if (!(durationMs > 0)) return undefined;
  const isOverdue = isReplyOverdue(latency, request, durationMs);
  return { durationMs, isOverdue, failure: outageOf(bids).failure, noEffect: false };
}

/** An adapter may postpone an attempt until `retryAt`, and may send requests of its own during `waitTurn`. */
function oldestRequestAt({ silentSince, tracked }: Bid): number {
  const attemptedAt = Math.max(silentSince, tracked?.claim.retryAt ?? silentSince);
  return Math.min(attemptedAt, tracked?.claim.silentSince ?? attemptedAt);
}
