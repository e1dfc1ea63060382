import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isRecent, isSameBuild, isSameVersion } from "./build.js";
import { minimumProblems, type CellMinimum } from "./cell-minimum.js";
import { type CellSummary, hasPassed } from "./cell-summary.js";

const file = "summary.json";

/** Creates an empty folder for a cell, and deletes any earlier contents. */
export function resetCellFolder(root: string, backend: string, fault: string): string {
  const folder = join(root, backend, fault);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  return folder;
}

export function writeSummary(folder: string, summary: CellSummary): void {
  writeFileSync(join(folder, file), JSON.stringify(summary, null, 1));
}

/** Imports the summaries of a run on another machine, if they are of this version and supersede the local ones. */
export function importSummaries(root: string, summaries: readonly CellSummary[], current: string): void {
  for (const summary of summaries.filter(({ commit }) => isSameVersion(commit, current))) {
    const { backend, fault } = summary;
    const path = join(root, backend, fault, file);
    if (!existsSync(path) || supersedes(summary, read(path))) {
      writeSummary(resetCellFolder(root, backend, fault), summary);
    }
  }
}

/** On the same build, a failed cell supersedes a passed one. Otherwise the later cell supersedes the earlier. */
function supersedes(a: CellSummary, b: CellSummary): boolean {
  const conflicts = hasPassed(a) !== hasPassed(b) && isSameBuild(a.commit, b.commit);
  return conflicts ? !hasPassed(a) : a.begun > b.begun;
}

/**
 * Returns true if an earlier run completed the cell, so that a resumed run can skip it. A cell runs again if its build
 * is old or it is below its minimum. A failed cell runs again only on a different build, because a lucky second try
 * must not hide the violation.
 */
export function isDone(
  root: string,
  backend: string,
  fault: string,
  options: CellMinimum & { readonly commit: string },
): boolean {
  const path = join(root, backend, fault, file);
  if (!existsSync(path)) return false;
  const summary = read(path);
  if (!isRecent(summary.commit, options.commit)) return false;
  return hasPassed(summary)
    ? minimumProblems([summary], options).length === 0
    : isSameBuild(summary.commit, options.commit);
}

/** Returns the summaries of all cells under `root`, in the order in which they ran. */
export function readSummaries(root: string): readonly CellSummary[] {
  const files = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(file));
  const summaries = files.map((path) => read(join(root, path)));
  return summaries.toSorted((a, b) => a.begun - b.begun);
}

function read(path: string): CellSummary {
  return JSON.parse(readFileSync(path, "utf8")) as CellSummary;
}
