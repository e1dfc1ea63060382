import type { ObservedRun, Violation } from "../history/observed-run.js";

const descriptions = { crashed: "crashed", stuck: "did not exit", heard: "leaked listeners" } as const;

/** Finds workers that crashed, leaked listeners, or did not exit because a timer or socket was still open. */
export function endings({ events }: ObservedRun): readonly Violation[] {
  return events.flatMap((event) => {
    if (event.op !== "end" || event.how === "killed" || event.how === "left") return [];
    const what = `${event.proc} ${descriptions[event.how]}: ${event.why ?? ""}`;
    return [{ checker: "endings", key: "", at: event.ts, what, holds: [], announced: false }];
  });
}
