import { backends } from "./software.js";
import type { Backend } from "./software.js";

/** Backends that are tested only if `DLOCK_TEST_BACKENDS` names them: Debian has no package of MySQL. */
export const onRequest: readonly Backend[] = ["mysql"];

/** Returns the backends that this test run uses: `DLOCK_TEST_BACKENDS`, a list or `none`. Default: all except those in `onRequest` and the missing ones. */
export function selectedBackends(): readonly Backend[] {
  const chosen = process.env["DLOCK_TEST_BACKENDS"];
  if (!chosen) return backends.filter((backend) => ![...onRequest, ...missingBackends()].includes(backend));
  if (chosen === "none") return [];
  const names = chosen.split(",").map((name) => name.trim());
  const odd = names.find((name) => !backends.some((backend) => backend === name));
  if (odd !== undefined) {
    throw new Error(`DLOCK_TEST_BACKENDS names "${odd}"; there are: ${backends.join(", ")}, or none`);
  }
  return backends.filter((backend) => names.includes(backend));
}

/** Returns true if this test run uses the backend; for `describe.runIf`. */
export const isSelected = (backend: Backend): boolean => selectedBackends().includes(backend);

/**
 * Returns the URL of a server that the tests use instead of starting one, if `DLOCK_TEST_REDIS_URL`, `DLOCK_TEST_ZOOKEEPER_URL` or the like
 * is set.
 */
export const externalUrl = (backend: Backend): string | undefined =>
  process.env[`DLOCK_TEST_${backend.toUpperCase()}_URL`] || undefined;

/** Leaves out backends whose servers this machine lacks. The test processes inherit that with the environment. */
export function markMissing(missing: readonly Backend[]): void {
  if (missing.length > 0) process.env["DLOCK_TEST_MISSING"] = [...missingBackends(), ...missing].join();
}

/** Returns the backends of `markMissing`. */
export function missingBackends(): readonly Backend[] {
  return listedIn("DLOCK_TEST_MISSING") ?? [];
}

/** Names the backends whose servers are prepared before the first test, so that a missing one fails the run with one message. */
export function markNeeded(needed: readonly Backend[]): void {
  process.env["DLOCK_TEST_NEEDED"] = needed.join();
}

/** Returns the selected backends of `markNeeded`, or all selected backends if it was not called. */
export function neededBackends(): readonly Backend[] {
  return (listedIn("DLOCK_TEST_NEEDED") ?? backends).filter(isSelected);
}

function listedIn(variable: string): readonly Backend[] | undefined {
  const names = process.env[variable]?.split(",");
  return names && backends.filter((backend) => names.includes(backend));
}
