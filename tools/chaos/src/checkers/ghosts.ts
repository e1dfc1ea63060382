import type { Hold } from "../history/hold.js";
import { mayBeForgotten, type ObservedRun, type Violation } from "../history/observed-run.js";
import { requestTtls } from "../workers/plan.js";

/** Time in ms by which a look at the server may be late. */
const slack = 200;

/** Finds holds that were seen at the server long after they were released or refused, or after their process was killed. */
export function ghosts(run: ObservedRun): readonly Violation[] {
  // Such a backend shows the client that took the last token as the holder, for as long as anybody holds the lock. That may be a former holder.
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
    // A client that cannot reach the server must repeat its release.
    if (event.asked < (troubled.get(hold.proc) ?? 0) + requestLasts(run)) return [];
    if (event.asked < sessionsKept(run, hold, event.asked) + requestLasts(run)) return [];
    known.add(hold.id);
    const what = `${hold.id} was seen to hold it ${(event.asked - endOf(hold)).toFixed(0)} ms after its end`;
    // A server that takes over may have older data, and so an earlier state of the queue.
    const announced = mayBeForgotten(run, hold.invoked, event.ts);
    return [{ checker: "ghosts", key: event.key, at: event.ts, what, holds: [hold.id], announced }];
  });
}

/** Returns the time at which the hold ended for its process, or with it. */
function endOf({ refused, released, died }: Hold): number {
  return Math.min(...[refused, released, died].map((at) => at ?? Number.POSITIVE_INFINITY));
}

/** Returns the time until which the hold may be seen, if it was first seen at `first` after its end. */
function mayLast(run: ObservedRun, hold: Hold, first: number): number {
  const late = first > endOf(hold) + requestLasts(run);
  // A waiter may be granted the lock after its process died, also through a request whose answer it did not live to see. The others then wait until
  // that hold expires.
  if (hold.waits !== undefined || !late) return first + run.ttl + run.deadWaiter + slack;
  return first;
}

/** Returns the last time before `asked` at which the session that may keep the hold alive did not age. */
function sessionsKept({ incidents, keepingSessions }: ObservedRun, hold: Hold, asked: number): number {
  const kept = incidents.filter(
    ({ fault, begun, healed }) => keepingSessions.includes(fault) && begun < asked && healed > endOf(hold),
  );
  return Math.max(0, ...kept.map(({ healed }) => healed));
}

/** A request is valid until its deadline (`backendTimeout`). A hold that it took then ends by its ttl if nobody can undo it. */
function requestLasts({ ttl }: ObservedRun): number {
  return (1 + requestTtls) * ttl + slack;
}
