import type { CellSummary } from "../../src/run/cell-summary.js";

/** Returns the summary of a passed cell that has reached its minimum, with the given overrides. */
export function summary(overrides: Partial<CellSummary>): CellSummary {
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
    overlapped: 10,
    toldEarly: 7,
    toldAtRelease: 2,
    alarms: 8,
    unknown: 4,
    violations: {},
    announced: 0,
    announcedBy: {},
    findings: [],
    unfenced: 5,
    refused: 6,
    noticeAfter: 400,
    recoveredAfter: 500,
    ...overrides,
  };
}
