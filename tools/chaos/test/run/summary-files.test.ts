import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { oldBuildProblems } from "../../src/report/problems.js";
import { currentCommit } from "../../src/run/build.js";
import type { CellSummary } from "../../src/run/cell-summary.js";
import { importSummaries, resetCellFolder, isDone, readSummaries, writeSummary } from "../../src/run/summary-files.js";
import { summary } from "./summary.js";

const [home, root] = [process.cwd(), mkdtempSync(join(tmpdir(), "dlock-commits-"))];
/** Seven commits to `packages/`, followed by one that changes only a page. The first has an older version. */
const commits: string[] = [];

beforeAll(() => {
  process.chdir(root);
  const git = (...args: string[]) => execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@a", ...args]);
  git("init", "--quiet");
  mkdirSync("packages/core", { recursive: true });
  for (const [n, file] of [...Array<string>(7).fill("packages/source"), "page"].entries()) {
    writeFileSync(file, String(n));
    writeFileSync("packages/core/package.json", JSON.stringify({ version: n === 0 ? "1.0.0" : "1.1.0" }));
    git("add", ".");
    git("commit", "--quiet", "--no-gpg-sign", "--message", file);
    commits.push(currentCommit());
  }
});
afterAll(() => {
  process.chdir(home);
  rmSync(root, { recursive: true });
});

function isKept(overrides: Partial<CellSummary>): boolean {
  writeSummary(resetCellFolder(root, "redis", "link-cut"), summary(overrides));
  return isDone(root, "redis", "link-cut", { commit: commits[7]!, sections: 2_000, faults: 20 });
}

test("a resumed run keeps a cell that is five commits behind, and repeats one that is six behind", () => {
  expect(isKept({ commit: commits[1]! })).toBe(true);
  expect(isKept({ commit: commits[0]! })).toBe(false);
});

test("a resumed run repeats a cell that is below its minimum", () => {
  expect(isKept({ commit: commits[7]!, effective: 19 })).toBe(false);
});

test("a failed cell is repeated only after the code has changed", () => {
  expect(isKept({ commit: commits[7]!, violations: { overlap: 1 } })).toBe(true);
  expect(isKept({ commit: commits[6]!, violations: { overlap: 1 } })).toBe(true);
  expect(isKept({ commit: commits[5]!, violations: { overlap: 1 } })).toBe(false);
});

test("the later of a local and an imported cell counts, unless that would hide a violation on the same build", () => {
  const kept = (local: Partial<CellSummary>, imported: Partial<CellSummary>) => {
    writeSummary(resetCellFolder(root, "redis", "link-cut"), summary({ commit: commits[7]!, ...local }));
    importSummaries(root, [summary({ commit: commits[7]!, ...imported })], commits[7]!);
    return readSummaries(root).map(({ begun }) => begun);
  };
  const violations = { overlap: 1 };
  expect(kept({ begun: 1 }, { begun: 2 })).toEqual([2]);
  expect(kept({ begun: 2 }, { begun: 1 })).toEqual([2]);
  expect(kept({ begun: 1, violations }, { begun: 2 })).toEqual([1]);
  expect(kept({ begun: 2 }, { begun: 1, violations })).toEqual([1]);
  expect(kept({ begun: 2 }, { begun: 1, violations, commit: commits[5]! })).toEqual([2]);
  expect(kept({ begun: 1 }, { begun: 2, fault: "flushall", commit: commits[0]! })).toEqual([1]);
});

test("a report names the builds that are of another version or uncommitted", () => {
  writeFileSync("packages/source", "changed");
  const builds = [commits[0]!, commits[1]!, currentCommit()];
  const problems = oldBuildProblems(
    builds.map((commit) => summary({ commit })),
    commits[7]!,
  );
  expect(problems).toEqual([expect.stringContaining(`on ${commits[0]},`), expect.stringContaining("-dirty,")]);
});
