import { expect, test } from "vitest";
import { hasPassed, sumOf, summaryOf } from "../../src/run/cell-summary.js";
import { fault, history, holdEvents, runOf } from "../history/history-builder.js";
import { summary } from "./summary.js";

test("combining campaigns adds up their counts and keeps their worst times", () => {
  const one = summary({
    violations: { overlap: 2, "loss-notice": 1 },
    announced: 2,
    announcedBy: { overlap: 2 },
    noticeAfter: 400,
  });
  const other = summary({ violations: { overlap: 1 }, noticeAfter: 300, recoveredAfter: 900 });
  const sum = sumOf([one, other]);
  expect(sum).toMatchObject({
    sections: 4_000,
    effective: 40,
    injected: 44,
    seconds: 60,
    noticeAfter: 400,
    recoveredAfter: 900,
  });
  expect(sum).toMatchObject({
    violations: { overlap: 3, "loss-notice": 1 },
    announced: 2,
    announcedBy: { overlap: 2 },
  });
});

test("a cell passes only if the guarantees allow all its violations", () => {
  expect(hasPassed(summary({ violations: { overlap: 2 }, announced: 2 }))).toBe(true);
  expect(hasPassed(summary({ violations: { overlap: 2, stale: 1 }, announced: 2 }))).toBe(false);
});

test("a fault without an effect counts as injected, but not as effective", () => {
  const about = { backend: "redis", fault: "link-cut", commit: "0123abcd", begun: 0 };
  const ended = history([160, "nemesis", { op: "fault", phase: "healed", id: 1, fault: "link-cut", missed: true }]);
  const missed = [...fault("link-cut", 100, 160).filter((event) => event.ts < 160), ...ended];
  const events = [...missed, ...fault("link-cut", 200, 260, 2)];
  expect(summaryOf({ run: runOf(events), violations: [] }, about)).toMatchObject({ injected: 2, effective: 1 });
});

test.each([
  ["is not told", {}, "ok", [1, 0, 0, 0]],
  ["notices before its release", { lossNoticedAt: 160 }, "info", [1, 1, 0, 0]],
  ["learns it from its release", {}, "lost", [1, 0, 1, 1]],
  ["finds at its release that its lease has run out", {}, "info", [1, 0, 1, 0]],
  ["has already begun its release", { releaseStartedAt: 140 }, "lost", [0, 0, 0, 1]],
  ["is a reader like its rival", { mode: "shared" }, "ok", [0, 0, 0, 0]],
] as const)("the counts of losses if a rival enters and the holder %s", (_, holder, phase, expected) => {
  const events = [
    ...holdEvents({ hold: "a1", token: 1, from: 100, until: 500, releaseStartedAt: 200, ...holder }),
    ...holdEvents({ hold: "b1", token: 2, from: 150, until: 600, mode: "shared" }),
    ...history([201, "a", { op: "release", phase, hold: "a1", key: "k", isAborted: phase !== "ok" }]),
  ];
  const counts = summaryOf({ run: runOf(events), violations: [] }, summary({}));
  expect([counts.overlapped, counts.toldEarly, counts.toldAtRelease, counts.alarms]).toEqual(expected);
});
