import type { Harness } from "../harness/harness.js";
import { laws } from "./runnable-tests.js";

/** The `test` function of Vitest, node:test, Jest or Bun, or Mocha's `it`. */
export interface TestFunction {
  (title: string, run: () => Promise<void>, limit?: number): unknown;
  /** Registers a test that the runner reports as skipped, without running it. */
  skip(title: string, run: () => Promise<void>): unknown;
}

/**
 * Each test enforces its own timeout. The runner's timeout must be much longer, because it does not account for stalls
 * and retries.
 */
const runnerTimeoutFactor = 20;

/**
 * Registers the conformance tests with a test runner. `isWanted` can select tests by id. Tests that do not apply to the
 * backend are skipped, with the reason in their title.
 *
 * @example
 * ```ts
 * import { conformance } from "@dlock/conformance";
 * import { test } from "vitest";
 *
 * conformance(test, harness);
 * ```
 */
export function conformance(
  test: TestFunction,
  harness: Harness,
  isWanted: (id: string) => boolean = () => true,
): void {
  for (const { id, title, skip, limit, run } of laws(harness)) {
    if (!isWanted(id)) continue;
    if (skip !== undefined) {
      test.skip(`${title} (${skip})`, run);
      continue;
    }
    const declared = test(title, run, runnerTimeoutFactor * limit);
    // Mocha ignores the third argument, but returns a test object with a `timeout` method. node:test has no default
    // timeout.
    if (isMocha(declared)) declared.timeout(runnerTimeoutFactor * limit);
  }
}

function isMocha(declared: unknown): declared is { timeout(ms: number): void } {
  return (
    typeof declared === "object" && declared !== null && "timeout" in declared && typeof declared.timeout === "function"
  );
}
