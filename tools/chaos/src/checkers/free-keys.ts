import { isNearFault } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";

/** Finds calls on uncontended keys that failed or lost their lock, under a fault that dlock has to absorb. */
export function freeKeys({ events, incidents, maxRecoveryMs }: ObservedRun): readonly Violation[] {
  return events.flatMap((event) => {
    if (event.op !== "burst" || event.failed === 0) return [];
    const { from, ts, failed, calls, why = "" } = event;
    const cause = incidents.findLast(({ startedAt }) => startedAt <= from);
    const others = incidents.filter(({ fault }) => fault !== cause?.fault);
    if (isNearFault(others, from, ts, maxRecoveryMs)) return [];
    const what = `${failed} of ${calls} calls on free keys failed, the first with ${why}`;
    return [{ checker: "free-keys", key: "", at: ts, what, holds: [], announced: false }];
  });
}
