import type { Hold } from "../history/hold.js";
import { isNearFault } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";
import { type Stall, stallsOf } from "../history/stalls.js";

/** The fraction of a ttl for which the processes and the server may stall in total without making a renewal late. */
const maxStallFraction = 1 / 10;

/**
 * Finds automatically renewed holds that were reported lost without a cause. Every request got its reply within the
 * ttl, so the server still had the hold.
 */
export function needless(run: ObservedRun): readonly Violation[] {
  const { guarantees, incidents, holdKeepingFaults, maxRecoveryMs } = run;
  // A server can also end a session or a connection on its own, so such a loss proves nothing.
  if (guarantees.alive !== "lease") return [];
  const harmfulIncidents = incidents.filter(({ fault }) => !holdKeepingFaults.includes(fault));
  const wasStallFree = stallFreeCheck(run);
  return run.holds.flatMap((hold) => {
    const { lossNoticedAt, resolvedAt, renews } = hold;
    if (!renews || hold.wasForced || lossNoticedAt === undefined || resolvedAt === undefined) return [];
    if (
      isNearFault(harmfulIncidents, hold.invokedAt, lossNoticedAt, maxRecoveryMs) ||
      !wasStallFree(hold, lossNoticedAt)
    ) {
      return [];
    }
    return [violation(hold, lossNoticedAt, resolvedAt)];
  });
}

/**
 * Returns a function that checks that there was no long stall shortly before a loss. It considers the holder, this
 * process (which runs the proxies), and the server (whose latency the monitor measured).
 */
function stallFreeCheck(run: ObservedRun): (hold: Hold, lossNoticedAt: number) => boolean {
  const { ttl, events } = run;
  const stalls = stallsOf(run);
  const polls = events.flatMap((event) => (event.op === "look" ? [{ from: event.asked, to: event.ts }] : []));
  return ({ proc }, lossNoticedAt) => {
    const longestMs = (periods: readonly Stall[] = []): number =>
      Math.max(
        0,
        ...periods.filter(({ from, to }) => from <= lossNoticedAt && to >= lossNoticedAt - 2 * ttl).map(lengthOf),
      );
    const serverLatencyMs = longestMs(polls);
    // Each of the three can delay a request and its reply, but usually only once.
    return (
      serverLatencyMs > 0 &&
      longestMs(stalls.get(proc)) + longestMs(stalls.get("nemesis")) + serverLatencyMs <= ttl * maxStallFraction
    );
  };
}

function lengthOf({ from, to }: Stall): number {
  return to - from;
}

function violation({ id, key, lossReason }: Hold, lossNoticedAt: number, resolvedAt: number): Violation {
  const when = `${(lossNoticedAt - resolvedAt).toFixed(0)} ms after its grant, without a fault or stall to explain it`;
  const what = `${id} was reported lost ${when}${lossReason === undefined ? "" : `: ${lossReason}`}`;
  return { checker: "needless", key, at: lossNoticedAt, what, holds: [id], announced: false };
}
