import { expect, test } from "vitest";
import { cellsAsCsv } from "../../src/report/cells.js";
import { pageOf } from "../../src/report/report.js";
import { summary } from "../run/summary.js";

const summaries = [
  summary({ backend: "redis", fault: "flushall", commit: "aaaaaaaa", violations: { overlap: 2 }, announced: 2 }),
  summary({ backend: "redis-quorum", fault: "flushall", commit: "bbbbbbbb", violations: { overlap: 4 }, announced: 3 }),
];

test("the page names its commit, and has one row for all setups of a server", () => {
  const page = pageOf({ summaries, controls: [], sections: 2_000, faults: 20, seed: 1, commit: "bbbbbbbb" });
  expect(page).toContain("of the commit `bbbbbbbb`");
  expect(page).toContain("Cells of earlier builds, at most 5 commits of the packages away: 1.");
  expect(page).toContain("do not announce: 1.");
  expect(page).toContain("| redis | 2 | 4 000 | 40 | `flushall` 5 |");
});

test("each row of the data has the commit of its cell", () => {
  expect(cellsAsCsv(summaries)).toMatch(/^backend,fault,commit,.*\nredis,flushall,aaaaaaaa,.*\n.*,bbbbbbbb,/);
});
