import { expect, test } from "vitest";
import { cellsAsCsv, cellsFromCsv } from "../../src/report/cells.js";
import { pageOf } from "../../src/report/report.js";
import { summary } from "../run/summary.js";

const summaries = [
  summary({ backend: "redis", fault: "flushall", commit: "aaaaaaaa", violations: { overlap: 2 }, announced: 2 }),
  summary({ backend: "redis-quorum", fault: "flushall", commit: "bbbbbbbb", violations: { overlap: 4 }, announced: 3 }),
];

const run = { summaries, controls: [], sections: 2_000, faults: 20, seed: 1, commit: "bbbbbbbb" };

test("the page names its commit, and has one row for all setups of a server", () => {
  const page = pageOf({ ...run, setups: ["redis", "redis-quorum"] });
  expect(page).toContain("of the commit `bbbbbbbb`");
  expect(page).toContain("Cells of earlier builds, at most 5 commits of the packages away: 1.");
  expect(page).toContain("do not announce: 1.");
  expect(page).toContain("| redis | 2 | 4 000 | 40 | `flushall` 5 |");
  expect(page).not.toContain("have not run");
});

test("it names the setups that have no cell", () => {
  expect(pageOf({ ...run, setups: ["sqlite", "redis", "mariadb"] })).toContain("have not run:** `mariadb`, `sqlite`.");
});

test("each row of the data has the commit of its cell", () => {
  expect(cellsAsCsv(summaries)).toMatch(/^backend,fault,commit,.*\nredis,flushall,aaaaaaaa,.*\n.*,bbbbbbbb,/);
});

test("the rows give the summaries back, with announced violations and others", () => {
  const cells = [
    summary({ fault: "link-cut,flushall", begun: 1_700_000_000_123, noticeAfter: 0, recoveredAfter: 0 }),
    summary({ violations: { overlap: 4, "loss-notice": 1 }, announced: 3, announcedBy: { overlap: 3 } }),
  ];
  expect(cellsFromCsv(cellsAsCsv(cells))).toEqual(cells);
  expect(() => cellsFromCsv("backend,fault\nredis,none\n")).toThrow("other columns");
});
