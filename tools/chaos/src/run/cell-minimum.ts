import { longHoldFractions } from "../workers/plan.js";
import type { CellSummary } from "./cell-summary.js";

/** The number of critical sections and of effective faults that every cell must reach. */
export interface CellMinimum {
  readonly sections: number;
  readonly faults: number;
}

/**
 * Returns the fraction of long holds that lets sections and faults reach their minimums at about the same time. Long
 * holds leave less time for sections, and a cell takes much longer if it has to continue for only one of the two.
 */
export function longHoldFractionFor(reached: CellMinimum, minimum: CellMinimum): number {
  return reached.sections * minimum.faults < reached.faults * minimum.sections
    ? longHoldFractions.few
    : longHoldFractions.many;
}

/** True if a cell paused holders, but none of them wrote late, so that it shows nothing about fencing. */
export function lacksStaleWrite({ fault, unfenced }: CellSummary): boolean {
  return fault === "holder-paused" && unfenced === 0;
}

/** Returns a message for each cell that has too few sections or effective faults to prove anything. */
export function minimumProblems(
  summaries: readonly CellSummary[],
  { sections, faults }: CellMinimum,
): readonly string[] {
  return [
    ...summaries
      .filter((summary) => summary.sections < sections)
      .map((summary) => `${summary.backend} × ${summary.fault}: only ${summary.sections} sections`),
    ...summaries
      .filter(({ effective, fault }) => fault !== "none" && effective < faults)
      .map(({ backend, fault, effective }) => `${backend} × ${fault}: only ${effective} faults took effect`),
  ];
}
