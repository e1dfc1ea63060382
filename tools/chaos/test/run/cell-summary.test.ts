import { expect, test } from "vitest";
import { hasPassed, sumOf, summaryOf } from "../../src/run/cell-summary.js";
import { fault, history, runOf } from "../history/history-builder.js";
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
