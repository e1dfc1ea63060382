import type { Hold } from "../history/hold.js";
import { during } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";
import { type Stall, stallsOf } from "../history/stalls.js";

/** The part of a ttl for which the processes and the server together may have stood still without making a renewal late. */
const pardoned = 1 / 10;

/**
 * Finds holds that were renewed and reported lost although nothing had happened that can cost a hold: every request was answered within the
 * ttl, so the server still had the hold.
 */
export function needless(run: ObservedRun): readonly Violation[] {
  const { guarantees, incidents, sparingHolds, recovery } = run;
  // A session or a connection can also end by the decision of its server.
  if (guarantees.alive !== "lease") return [];
  const costly = incidents.filter(({ fault }) => !sparingHolds.includes(fault));
  const wasInTime = inTime(run);
  return run.holds.flatMap((hold) => {
    const { lossToldAt, resolved, renews } = hold;
    if (!renews || lossToldAt === undefined || resolved === undefined) return [];
    if (during(costly, hold.invoked, lossToldAt, recovery) || !wasInTime(hold, lossToldAt)) return [];
    return [violation(hold, lossToldAt, resolved)];
  });
}

/**
 * Returns a check that nobody stood still for long before a loss: neither the holder, nor this process with the links, nor the server, which
 * the monitor asked at that time.
 */
function inTime(run: ObservedRun): (hold: Hold, lossToldAt: number) => boolean {
  const { ttl, events } = run;
  const stalls = stallsOf(run);
  const looks = events.flatMap((event) => (event.op === "look" ? [{ from: event.asked, to: event.ts }] : []));
  return ({ proc }, lossToldAt) => {
    const longest = (stood: readonly Stall[] = []): number =>
      Math.max(0, ...stood.filter(({ from, to }) => from <= lossToldAt && to >= lossToldAt - 2 * ttl).map(lengthOf));
    const asked = longest(looks);
    // Each of them can delay a request and its answer, usually only once.
    return asked > 0 && longest(stalls.get(proc)) + longest(stalls.get("nemesis")) + asked <= ttl * pardoned;
  };
}

function lengthOf({ from, to }: Stall): number {
  return to - from;
}

function violation({ id, key, lossReason }: Hold, lossToldAt: number, resolved: number): Violation {
  const when = `${(lossToldAt - resolved).toFixed(0)} ms after its grant, with nothing near that could cost it`;
  const what = `${id} was reported lost ${when}${lossReason === undefined ? "" : `: ${lossReason}`}`;
  return { checker: "needless", key, at: lossToldAt, what, holds: [id], announced: false };
}
