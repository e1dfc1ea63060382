import type { Hold } from "../history/hold.js";
import { during } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";
import { type Stall, stallsOf } from "../history/stalls.js";

/** The fraction of a ttl for which the processes and the server may stall in total without making a renewal late. */
const pardoned = 1 / 10;

/**
 * Finds automatically renewed holds that were reported lost without a cause. Every request got its reply within the
 * ttl, so the server still had the hold.
 */
export function needless(run: ObservedRun): readonly Violation[] {
  const { guarantees, incidents, sparingHolds, recovery } = run;
  // A server can also end a session or a connection on its own, so such a loss proves nothing.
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
 * Returns a function that checks that there was no long stall shortly before a loss. It considers the holder, this
 * process (which runs the proxies), and the server (whose latency the monitor measured).
 */
function inTime(run: ObservedRun): (hold: Hold, lossToldAt: number) => boolean {
  const { ttl, events } = run;
  const stalls = stallsOf(run);
  const looks = events.flatMap((event) => (event.op === "look" ? [{ from: event.asked, to: event.ts }] : []));
  return ({ proc }, lossToldAt) => {
    const longest = (stood: readonly Stall[] = []): number =>
      Math.max(0, ...stood.filter(({ from, to }) => from <= lossToldAt && to >= lossToldAt - 2 * ttl).map(lengthOf));
    const asked = longest(looks);
    // Each of the three can delay a request and its reply, but usually only once.
    return asked > 0 && longest(stalls.get(proc)) + longest(stalls.get("nemesis")) + asked <= ttl * pardoned;
  };
}

function lengthOf({ from, to }: Stall): number {
  return to - from;
}

function violation({ id, key, lossReason }: Hold, lossToldAt: number, resolved: number): Violation {
  const when = `${(lossToldAt - resolved).toFixed(0)} ms after its grant, without a fault or stall to explain it`;
  const what = `${id} was reported lost ${when}${lossReason === undefined ? "" : `: ${lossReason}`}`;
  return { checker: "needless", key, at: lossToldAt, what, holds: [id], announced: false };
}
