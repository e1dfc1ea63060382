import { isSameVersion } from "../run/build.js";
import { lacksStaleWrite } from "../run/cell-minimum.js";
import type { CellSummary } from "../run/cell-summary.js";
import type { Control } from "../run/controls.js";

/** The names of all checkers, including those that inspect the backend instead of the history. */
export const checkerNames = [
  "overlap",
  "tokens",
  "stale",
  "loss-notice",
  "short-lease",
  "certain",
  "repeated-tick",
  "skipped-tick",
  "free-keys",
  "needless",
  "false-alarm",
  "missed-loss",
  "recovery",
  "afterwards",
  "fairness",
  "ghosts",
  "residue",
  "endings",
] as const;

/** Returns the reasons why a run proves nothing: checkers or defects that failed the controls, and harmless pauses. */
export function reportProblems(summaries: readonly CellSummary[], controls: readonly Control[]): readonly string[] {
  const blindCheckers = checkerNames.filter((name) => !controls.some(({ caughtBy }) => caughtBy.includes(name)));
  const harmlessPauses = summaries.filter(lacksStaleWrite);
  return [
    ...blindCheckers.map((name) => `the ${name} checker caught none of the deliberate defects`),
    ...controls
      .filter(({ caughtBy }) => caughtBy.length === 0)
      .map(({ defect }) => `no checker caught the defect ${defect}`),
    ...harmlessPauses.map(({ backend }) => `${backend}: paused holders caused no stale write to the unfenced register`),
  ];
}

/** Returns a message for each build whose cells are no evidence for the version of the `current` commit. */
export function oldBuildProblems(summaries: readonly CellSummary[], current: string): readonly string[] {
  return [...new Set(summaries.map(({ commit }) => commit))]
    .filter((commit) => !isSameVersion(commit, current))
    .map((commit) => `cells ran on ${commit}, which is not a commit of the same version as ${current}`);
}
