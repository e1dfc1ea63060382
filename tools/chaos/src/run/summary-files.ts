import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isRecent, isSameBuild } from "./build.js";
import { belowMinimum, type CellMinimum } from "./cell-minimum.js";
import { type CellSummary, isWhole } from "./cell-summary.js";

const file = "summary.json";

/** Creates the folder of a cell, or empties it. */
export function folderFor(root: string, backend: string, fault: string): string {
  const folder = join(root, backend, fault);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  return folder;
}

/** Writes the summary of a cell into its folder. */
export function writeSummary(folder: string, summary: CellSummary): void {
  writeFileSync(join(folder, file), JSON.stringify(summary, null, 1));
}

/** Writes the summaries of a run elsewhere whose builds are near the `current` one, where they say more than those here. */
export function adoptSummaries(root: string, summaries: readonly CellSummary[], current: string): void {
  for (const summary of summaries.filter(({ commit }) => isRecent(commit, current))) {
    const { backend, fault } = summary;
    const path = join(root, backend, fault, file);
    if (!existsSync(path) || saysMore(summary, read(path))) writeSummary(folderFor(root, backend, fault), summary);
  }
}

/** On one build, a violation says more than a cell without any. Otherwise the later cell does. */
function saysMore(one: CellSummary, other: CellSummary): boolean {
  const differ = isWhole(one) !== isWhole(other) && isSameBuild(one.commit, other.commit);
  return differ ? !isWhole(one) : one.begun > other.begun;
}

/**
 * Returns true if an earlier run has done the cell, so that an interrupted run goes on with the others. A cell runs again if its build is not
 * recent, or if it had too little. One with a violation runs again only on another build: a second try must not hide what the first found.
 */
export function isDone(
  root: string,
  backend: string,
  fault: string,
  terms: CellMinimum & { readonly commit: string },
): boolean {
  const path = join(root, backend, fault, file);
  if (!existsSync(path)) return false;
  const summary = read(path);
  if (!isRecent(summary.commit, terms.commit)) return false;
  return isWhole(summary) ? belowMinimum([summary], terms).length === 0 : isSameBuild(summary.commit, terms.commit);
}

/** Returns the summaries of all cells below `root`, in the order in which they ran. */
export function readSummaries(root: string): readonly CellSummary[] {
  const files = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(file));
  const summaries = files.map((path) => read(join(root, path)));
  return summaries.toSorted((one, other) => one.begun - other.begun);
}

function read(path: string): CellSummary {
  return JSON.parse(readFileSync(path, "utf8")) as CellSummary;
}
