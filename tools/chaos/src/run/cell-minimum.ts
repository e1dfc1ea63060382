import { longHolds } from "../workers/plan.js";
import type { CellSummary } from "./cell-summary.js";

/** The sections and effective faults that every cell must have. */
export interface CellMinimum {
  readonly sections: number;
  readonly faults: number;
}

/**
 * Returns the share of long holds with which sections and faults reach their minimum at about the same time. Long holds leave less time for
 * sections, and a cell that goes on for only one of the two takes much longer.
 */
export function longHoldsFor(had: CellMinimum, minimum: CellMinimum): number {
  return had.sections * minimum.faults < had.faults * minimum.sections ? longHolds.few : longHolds.many;
}

/** Returns a sentence for each cell that has too few of them to prove anything. */
export function belowMinimum(summaries: readonly CellSummary[], { sections, faults }: CellMinimum): readonly string[] {
  return [
    ...summaries
      .filter((summary) => summary.sections < sections)
      .map((summary) => `${summary.backend} × ${summary.fault}: only ${summary.sections} sections`),
    ...summaries
      .filter(({ effective, fault }) => fault !== "none" && effective < faults)
      .map(({ backend, fault, effective }) => `${backend} × ${fault}: only ${effective} faults took effect`),
  ];
}
