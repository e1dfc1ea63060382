import { expect, test } from "vitest";
import { checkerNames, reportProblems } from "../../src/report/problems.js";
import { belowMinimum } from "../../src/run/cell-minimum.js";
import { summary } from "../run/summary.js";

const controls = checkerNames.map((name) => ({ defect: "one-token" as const, noticed: [name] }));
const minimum = { sections: 2_000, faults: 20 };

test("a run whose checkers notice what is broken, and whose pauses do harm, is beyond doubt", () => {
  const summaries = [summary({ fault: "holder-paused", unfenced: 1 }), summary({ fault: "none", unfenced: 0 })];
  expect(reportProblems(summaries, controls)).toEqual([]);
});

test("a checker that finds nothing in anything broken is blind, and a defect may go unnoticed", () => {
  const some = controls.map(({ defect, noticed }) => ({
    defect,
    noticed: noticed.filter((name) => name !== "loss-notice"),
  }));
  expect(reportProblems([], some)).toEqual([
    "loss-notice finds nothing where something is broken on purpose",
    "one-token goes unnoticed",
  ]);
});

test("pauses that do the unfenced register no harm prove nothing", () => {
  expect(reportProblems([summary({ fault: "holder-paused", unfenced: 0 })], controls)).toEqual([
    "redis: the unfenced register shows no harm when holders are paused",
  ]);
});

test("a cell that is not full is named", () => {
  expect(belowMinimum([summary({}), summary({ fault: "none", effective: 0 })], minimum)).toEqual([]);
  expect(belowMinimum([summary({ sections: 1_999 }), summary({ effective: 19 })], minimum)).toEqual([
    "redis × link-cut: only 1999 sections",
    "redis × link-cut: only 19 faults took effect",
  ]);
});
