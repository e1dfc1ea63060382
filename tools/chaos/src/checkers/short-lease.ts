import type { Event } from "../history/event.js";
import { claimedUntil } from "../history/hold.js";
import { isNearFault } from "../history/incident.js";
import { confirmedAt, mayBeForgotten, type ObservedRun, type Violation } from "../history/observed-run.js";

type Claim = Extract<Event, { op: "claim" }>;

/**
 * Finds leases that the server had shortened or removed while their holder relied on them. Unlike `overlap`, this needs
 * no second caller to arrive at the right moment.
 */
export function shortLease(run: ObservedRun): readonly Violation[] {
  // A quorum lists only the holds that are on a majority of the members that it can reach.
  if (run.guarantees.alive !== "lease" || run.guarantees.exclusion === "quorum") return [];
  const unreported = new Map(run.held.filter(({ wasForced }) => !wasForced).map((hold) => [hold.id, hold]));
  const claims = new Map<string, Claim[]>();
  return run.events.flatMap((event) => {
    if (event.op === "claim") claims.set(event.hold, [...(claims.get(event.hold) ?? []), event]);
    // The holder itself may be shortening its lease.
    if (event.op === "extend") claims.delete(event.hold);
    if (event.op !== "seen" && event.op !== "gone") return [];
    const hold = unreported.get(event.hold);
    const claim = claims.get(event.hold)?.findLast(({ ts }) => ts < event.asked);
    const expiresBy = event.op === "gone" ? event.ts : event.expiresBy;
    if (!hold || !claim || expiresBy === undefined) return [];
    if (claim.until <= expiresBy || claimedUntil(hold) <= event.ts) return [];
    // A deposed primary still answers reads, with old data.
    if (run.guarantees.exclusion === "consensus" && isNearFault(run.incidents, event.asked, event.ts, run.ttl)) {
      return [];
    }

    unreported.delete(hold.id);
    const what = `${hold.id} was certain for ${(claim.until - expiresBy).toFixed(0)} ms longer than its lease lasted`;
    const announced = mayBeForgotten(run, confirmedAt(run, hold, event.asked), event.ts);
    return [{ checker: "short-lease", key: hold.key, at: event.ts, what, holds: [hold.id], announced }];
  });
}
