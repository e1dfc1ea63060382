import { parseCLI } from "vitest/node";
import { findSkippable } from "./engine/choose-engine.js";
import { isSelected, markMissing, markNeeded, selectedBackends } from "./engine/selected-backends.js";
import type { Backend } from "./engine/software.js";

export { Progress } from "./verdict/progress.js";
export { Verdict } from "./verdict/verdict.js";

/** What the Vitest configuration needs to know about a run. */
export interface RunPlan {
  /** Glob patterns of the test files to leave out. */
  readonly excluded: readonly string[];
  readonly runsOnlyQuickTests: boolean;
}

/** The tests in these backends' packages do not check `isSelected`, so their files must be excluded instead. */
const backendsWithPackage: readonly Backend[] = ["redis", "zookeeper", "mongodb"];

/**
 * Decides which backends to test, given Vitest's arguments. A backend whose server is missing is skipped, unless the
 * run is in CI or requests the backend through `DLOCK_TEST_BACKENDS` or its package folder.
 */
export async function planRun(args: readonly string[]): Promise<RunPlan> {
  const { filter, options } = parseCLI(["vitest", ...args], { allowUnknownOptions: true });
  const isWholeRun = filter.length === 0;
  const hasNamedBackends = Boolean(process.env["DLOCK_TEST_BACKENDS"]);
  const isFolderNamed = (backend: Backend): boolean =>
    filter.some((path) => path.replace(/\/$/, "").endsWith(`packages/${backend}`));

  markMissing(await findSkippable(selectedBackends().filter((backend) => !isFolderNamed(backend))));
  // Other servers are prepared on first use, so that running a few files needs only the servers that they start.
  markNeeded(selectedBackends().filter((backend) => isWholeRun || hasNamedBackends || isFolderNamed(backend)));

  // Explicitly named files always run, and fail if their server is missing. Running nothing would look like success.
  const mayExclude = isWholeRun || hasNamedBackends;
  const leftOut = backendsWithPackage.filter((backend) => mayExclude && !isSelected(backend));
  return {
    excluded: leftOut.map((backend) => `packages/${backend}/**`),
    runsOnlyQuickTests: [options.project].flat().join() === "quick",
  };
}
