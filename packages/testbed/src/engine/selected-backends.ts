import { backends } from "./software.js";
import type { Backend } from "./software.js";

/** These backends are tested only if `DLOCK_TEST_BACKENDS` lists them, because Debian has no MySQL package. */
export const optInBackends: readonly Backend[] = ["mysql"];

/**
 * Returns the backends that this run tests. `DLOCK_TEST_BACKENDS` is a comma-separated list or `none`. The default is
 * every backend that is neither opt-in nor missing.
 */
export function selectedBackends(): readonly Backend[] {
  const chosen = process.env["DLOCK_TEST_BACKENDS"];
  if (!chosen) return backends.filter((backend) => ![...optInBackends, ...missingBackends()].includes(backend));
  if (chosen === "none") return [];
  const names = chosen.split(",").map((name) => name.trim());
  const unknownName = names.find((name) => !backends.some((backend) => backend === name));
  if (unknownName !== undefined) {
    throw new Error(`DLOCK_TEST_BACKENDS names "${unknownName}"; there are: ${backends.join(", ")}, or none`);
  }
  return backends.filter((backend) => names.includes(backend));
}

/** Returns true if this run tests the backend. Pass the result to `describe.runIf`. */
export const isSelected = (backend: Backend): boolean => selectedBackends().includes(backend);

/**
 * Returns the URL of an existing server to use instead of starting one, from a variable such as `DLOCK_TEST_REDIS_URL`.
 */
export const externalUrl = (backend: Backend): string | undefined =>
  process.env[`DLOCK_TEST_${backend.toUpperCase()}_URL`] || undefined;

/** Excludes backends whose servers are not installed. Test processes inherit the list through the environment. */
export function markMissing(missing: readonly Backend[]): void {
  if (missing.length > 0) process.env["DLOCK_TEST_MISSING"] = [...missingBackends(), ...missing].join();
}

/** Returns the backends that were passed to `markMissing`. */
export function missingBackends(): readonly Backend[] {
  return listedIn("DLOCK_TEST_MISSING") ?? [];
}

/** Sets the backends to prepare before the first test, so that a missing server fails the run with a single message. */
export function markNeeded(needed: readonly Backend[]): void {
  process.env["DLOCK_TEST_NEEDED"] = needed.join();
}

/** Returns the selected backends that were passed to `markNeeded`, or all selected backends if it was never called. */
export function neededBackends(): readonly Backend[] {
  return (listedIn("DLOCK_TEST_NEEDED") ?? backends).filter(isSelected);
}

function listedIn(variable: string): readonly Backend[] | undefined {
  const names = process.env[variable]?.split(",");
  return names && backends.filter((backend) => names.includes(backend));
}
