import type { ObservedRun, Violation } from "../history/observed-run.js";

const did = { crashed: "crashed", stuck: "did not end", heard: "left something behind" } as const;

/** Finds processes that crashed, that did not end by themselves because a timer or socket was left, or that left listeners. */
export function endings({ events }: ObservedRun): readonly Violation[] {
  return events.flatMap((event) => {
    if (event.op !== "end" || event.how === "killed" || event.how === "left") return [];
    const what = `${event.proc} ${did[event.how]}: ${event.why ?? ""}`;
    return [{ checker: "endings", key: "", at: event.ts, what, holds: [], announced: false }];
  });
}
