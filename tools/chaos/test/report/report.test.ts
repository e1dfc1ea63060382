import { expect, test } from "vitest";
import { cellsAsCsv, cellsFromCsv } from "../../src/report/cells.js";
import { formatPage } from "../../src/report/report.js";
import { summary } from "../run/summary.js";

const summaries = [
  summary({
    backend: "redis",
    fault: "flushall",
    commit: "aaaaaaaa",
    violations: { overlap: 2 },
    announced: 2,
    announcedBy: { overlap: 2 },
  }),
  summary({
    backend: "redis-quorum",
    fault: "flushall",
    commit: "bbbbbbbb",
    violations: { overlap: 4 },
    announced: 3,
    announcedBy: { overlap: 3 },
  }),
];

const run = { summaries, controls: [], sections: 2_000, faults: 20, seed: 1, commit: "bbbbbbbb", version: "1.2.3" };

test("the page names its version, and has one row for all setups of a server", () => {
  const page = formatPage({ ...run, setups: ["redis", "redis-quorum"] });
  expect(page).toContain("used builds of dlock 1.2.3.");
  expect(page).toContain("found 1 violation that the guarantees forbid.");
  expect(page).toContain("| redis | 2 | 4,000 | 40 | `overlap` 5 |");
  expect(page).not.toContain("do not include");
});

test("the page counts the holders that were told outside mixed fleets, and the false alarms everywhere", () => {
  const mixed = summary({ backend: "redis-released", violations: { "false-alarm": 3 } });
  const page = formatPage({ ...run, summaries: [...summaries, mixed], setups: [] });
  expect(page).toMatch(/lock of 20 holders .* 18 of them:\*\* 14 while they were working, and 4 at their release/);
  expect(page).toContain("Of the 24 losses that the reply to a release reported, **3 were false alarms.**");
});

test("the page names the commit if all cells ran on it", () => {
  const page = formatPage({ ...run, summaries: summaries.slice(1), setups: [] });
  expect(page).toContain("used dlock 1.2.3 at commit `bbbbbbbb`.");
});

test("the page names the setups without results, and which of them the short run covers", () => {
  const page = formatPage({ ...run, setups: ["sqlite-tickets", "redis", "mariadb"] });
  expect(page).toContain("do not include these setups:** `mariadb`, `sqlite-tickets`.");
  expect(page).toContain("run in CI covers `mariadb`.");
});

test("the page has the section about the simulation", () => {
  expect(formatPage({ ...run, setups: [] })).toContain("## Deterministic simulation");
});

test("each CSV row has the commit of its cell", () => {
  expect(cellsAsCsv(summaries)).toMatch(/^backend,fault,commit,.*\nredis,flushall,aaaaaaaa,.*\n.*,bbbbbbbb,/);
});

test("summaries survive a round trip through CSV, with allowed and forbidden violations", () => {
  const cells = [
    summary({ fault: "link-cut,flushall", begun: 1_700_000_000_123, noticeAfter: 0, recoveredAfter: 0 }),
    summary({ violations: { overlap: 4, "loss-notice": 1 }, announced: 3, announcedBy: { overlap: 3 } }),
  ];
  expect(cellsFromCsv(cellsAsCsv(cells))).toEqual(cells);
  expect(() => cellsFromCsv("backend,fault\nredis,none\n")).toThrow("different columns");
});
