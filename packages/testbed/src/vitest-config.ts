import { parseCLI } from "vitest/node";
import { canProvide } from "./engine/choose-engine.js";
import { externalUrl, isSelected, markMissing, markNeeded, selectedBackends } from "./engine/selected-backends.js";
import { type Backend, software } from "./engine/software.js";

export { Verdict } from "./verdict/verdict.js";

/** What the configuration of Vitest needs to know about a run. */
export interface RunPlan {
  /** Glob patterns of the test files to leave out. */
  readonly excluded: readonly string[];
  readonly runsOnlyQuickTests: boolean;
}

/** Each of these has a package whose tests do not check `isSelected`. */
const backendsWithPackage: readonly Backend[] = ["redis", "zookeeper", "mongodb"];

/**
 * Decides from the arguments of Vitest which backends a run tests. A backend whose server is missing is left out,
 * unless the run is in CI or names the backend, in `DLOCK_TEST_BACKENDS` or by the folder of its package.
 */
export async function planRun(args: readonly string[]): Promise<RunPlan> {
  const { filter, options } = parseCLI(["vitest", ...args], { allowUnknownOptions: true });
  const isWholeRun = filter.length === 0;
  const hasNamedBackends = Boolean(process.env["DLOCK_TEST_BACKENDS"]);
  const isCi = !["", "0", "false"].includes(process.env["CI"] ?? "");
  const isFolderNamed = (backend: Backend): boolean =>
    filter.some((path) => path.replace(/\/$/, "").endsWith(`packages/${backend}`));

  if (!hasNamedBackends && !isCi) {
    markMissing(await findMissing(selectedBackends().filter((backend) => !isFolderNamed(backend))));
  }
  // Any other server is prepared by the first test that starts it, so that a few files need only their own servers.
  markNeeded(selectedBackends().filter((backend) => isWholeRun || hasNamedBackends || isFolderNamed(backend)));

  // Files that are asked for by name run, and fail if they need a missing server: to run nothing would look like success.
  const mayExclude = isWholeRun || hasNamedBackends;
  const leftOut = backendsWithPackage.filter((backend) => mayExclude && !isSelected(backend));
  return {
    excluded: leftOut.map((backend) => `packages/${backend}/**`),
    runsOnlyQuickTests: [options.project].flat().join() === "quick",
  };
}

async function findMissing(candidates: readonly Backend[]): Promise<readonly Backend[]> {
  const missing = new Set<Backend>();
  for (const backend of candidates) {
    const isAvailable = externalUrl(backend) !== undefined || (await canProvide(software(backend)));
    // A pooler is of no use without its database.
    if (!isAvailable || (backend === "pgbouncer" && missing.has("postgres"))) missing.add(backend);
  }
  return [...missing];
}
