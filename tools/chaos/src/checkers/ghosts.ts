import type { Hold } from "../history/hold.js";
import { mayBeForgotten, type ObservedRun, type Violation } from "../history/observed-run.js";
import { requestTtls } from "../workers/plan.js";

/** How late a poll of the server may be. */
const slack = 200;

/**
 * Finds holds that the server still listed long after their release, their failed attempt or the death of their
 * process.
 */
export function ghosts(run: ObservedRun): readonly Violation[] {
  // While the lock is held, these backends list the client that took the last token, which may be a former holder.
  if (run.guarantees.alive === "connection") return [];
  const holds = new Map(run.holds.map((hold) => [hold.id, hold]));
  const since = new Map<string, number>();
  const known = new Set<string>();
  const troubled = new Map<string, number>();
  return run.events.flatMap((event) => {
    if (event.op === "trouble") troubled.set(event.proc, event.ts);
    const hold = event.op === "seen" && !known.has(event.hold) ? holds.get(event.hold) : undefined;
    if (event.op !== "seen" || !hold || event.asked < endOf(hold)) return [];
    const first = since.get(hold.id) ?? event.asked;
    since.set(hold.id, first);
    if (event.asked < mayLast(run, hold, first)) return [];
    // A client that recently failed to reach the server may still be retrying its release.
    if (event.asked < (troubled.get(hold.proc) ?? 0) + requestLasts(run)) return [];
    if (event.asked < sessionsKept(run, hold, event.asked) + requestLasts(run)) return [];
    known.add(hold.id);
    const what = `the server still listed ${hold.id} as a holder ${(event.asked - endOf(hold)).toFixed(0)} ms after it had ended`;
    // After a failover, the new server may have older data, and therefore an earlier state of the queue.
    const announced = mayBeForgotten(run, hold.invoked, event.ts);
    return [{ checker: "ghosts", key: event.key, at: event.ts, what, holds: [hold.id], announced }];
  });
}

/** Returns when the attempt failed, the lock was released, or the process was killed. */
function endOf({ refused, released, died }: Hold): number {
  return Math.min(...[refused, released, died].map((at) => at ?? Number.POSITIVE_INFINITY));
}

/** Returns until when the server may list a hold that has ended, given when the monitor first saw it after its end. */
function mayLast(run: ObservedRun, hold: Hold, first: number): number {
  const late = first > endOf(hold) + requestLasts(run);
  // The server may grant the lock to a waiter whose process has died, even through a request that was still in flight.
  // The other waiters are then blocked until that hold expires.
  if (hold.waits !== undefined || !late) return first + run.ttl + run.deadWaiter + slack;
  return first;
}

/** Returns the end of the last fault that paused session expiry between the end of the hold and `polledAt`, or 0. */
function sessionsKept({ incidents, keepingSessions }: ObservedRun, hold: Hold, asked: number): number {
  const kept = incidents.filter(
    ({ fault, begun, healed }) => keepingSessions.includes(fault) && begun < asked && healed > endOf(hold),
  );
  return Math.max(0, ...kept.map(({ healed }) => healed));
}

/**
 * Returns how long a request can keep a lock held. It may take effect until its `backendTimeout`, and the resulting
 * hold then lasts for a ttl if the client cannot release it.
 */
function requestLasts({ ttl }: ObservedRun): number {
  return (1 + requestTtls) * ttl + slack;
}
