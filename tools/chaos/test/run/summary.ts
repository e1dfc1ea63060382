import type { CellSummary } from "../../src/run/cell-summary.js";

/** The summary of a cell with enough sections and no violation, except for the values in `what`. */
export function summary(what: Partial<CellSummary>): CellSummary {
  return {
    backend: "redis",
    fault: "link-cut",
    commit: "0123abcd",
    begun: 0,
    seconds: 30,
    attempts: 3_000,
    sections: 2_000,
    injected: 22,
    effective: 20,
    losses: 3,
    unknown: 4,
    violations: {},
    announced: 0,
    announcedBy: {},
    findings: [],
    unfenced: 5,
    refused: 6,
    noticeAfter: 400,
    recoveredAfter: 500,
    ...what,
  };
}
