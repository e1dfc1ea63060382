import { expect, test } from "vitest";
import { checkerNames, reportProblems } from "../../src/report/problems.js";
import { minimumProblems } from "../../src/run/cell-minimum.js";
import { summary } from "../run/summary.js";

const controls = checkerNames.map((name) => ({ defect: "one-token" as const, caughtBy: [name] }));
const minimum = { sections: 2_000, faults: 20 };

test("a run has no problems if the checkers catch the defects and pauses cause stale writes", () => {
  const summaries = [summary({ fault: "holder-paused", unfenced: 1 }), summary({ fault: "none", unfenced: 0 })];
  expect(reportProblems(summaries, controls)).toEqual([]);
});

test("a checker that catches no defect is reported, and so is a defect that no checker catches", () => {
  const some = controls.map(({ defect, caughtBy }) => ({
    defect,
    caughtBy: caughtBy.filter((name) => name !== "loss-notice"),
  }));
  expect(reportProblems([], some)).toEqual([
    "the loss-notice checker caught none of the deliberate defects",
    "no checker caught the defect one-token",
  ]);
});

test("pauses that cause no stale write to the unfenced register are reported", () => {
  expect(reportProblems([summary({ fault: "holder-paused", unfenced: 0 })], controls)).toEqual([
    "redis: paused holders caused no stale write to the unfenced register",
  ]);
});

test("a cell below its minimum is reported", () => {
  expect(minimumProblems([summary({}), summary({ fault: "none", effective: 0 })], minimum)).toEqual([]);
  expect(minimumProblems([summary({ sections: 1_999 }), summary({ effective: 19 })], minimum)).toEqual([
    "redis × link-cut: only 1999 sections",
    "redis × link-cut: only 19 faults took effect",
  ]);
});
