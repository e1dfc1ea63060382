import { isRecent, mostBehind } from "../run/build.js";
import type { CellSummary } from "../run/cell-summary.js";
import type { Control } from "../run/controls.js";

/** The names of all checkers, including those that look at the store. */
export const checkerNames = [
  "overlap",
  "tokens",
  "stale",
  "loss-notice",
  "needless",
  "recovery",
  "afterwards",
  "fairness",
  "ghosts",
  "residue",
  "endings",
] as const;

/** Returns the reasons why a run proves nothing: checkers that find nothing, and faults without any effect. */
export function reportProblems(summaries: readonly CellSummary[], controls: readonly Control[]): readonly string[] {
  const blind = checkerNames.filter((name) => !controls.some(({ noticed }) => noticed.includes(name)));
  const harmless = summaries.filter(({ fault, unfenced }) => fault === "holder-paused" && unfenced === 0);
  return [
    ...blind.map((name) => `${name} finds nothing where something is broken on purpose`),
    ...controls.filter(({ noticed }) => noticed.length === 0).map(({ defect }) => `${defect} goes unnoticed`),
    ...harmless.map(({ backend }) => `${backend}: the unfenced register shows no harm when holders are paused`),
  ];
}

/** Returns a sentence for each build with cells that say nothing about the `current` one. */
export function oldBuilds(summaries: readonly CellSummary[], current: string): readonly string[] {
  return [...new Set(summaries.map(({ commit }) => commit))]
    .filter((commit) => !isRecent(commit, current))
    .map((commit) => `cells ran on ${commit}, which is not within ${mostBehind} commits of packages/ from ${current}`);
}
