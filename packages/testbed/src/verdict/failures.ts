import { relative } from "node:path";
import { isTimingFailure } from "@dlock/conformance";
import type { SerializedError } from "vitest";
import type { TestCase, TestModule, TestSuite } from "vitest/node";

/** A failed test, or a file or suite whose setup failed. */
export interface Failure {
  readonly id: string;
  /** The ids of the tests to rerun. */
  readonly tests: readonly string[];
  readonly title: string;
  readonly module: TestModule;
  readonly errors: readonly SerializedError[];
  /** True if the failure stands without a rerun. */
  readonly isFinal: boolean;
}

type Reported = TestModule | TestSuite | TestCase;

/** Returns the failures in a test file. */
export function failuresOf(module: TestModule): readonly Failure[] {
  const file = relative(module.project.config.root, module.moduleId);
  return partsOf(module).flatMap((part) => {
    const errors = part.type === "test" ? part.result().errors : part.errors();
    if (!errors?.length) return [];
    const title = part.type === "module" ? file : `${file} > ${part.fullName}`;
    const tests = part.type === "test" ? [part.id] : [...part.children.allTests()].map(({ id }) => id);
    const isFinal = (part.type === "test" && isIndependentOfLoad(part)) || !errors.every(tookTooLong);
    return [{ id: part.id, title, module, errors, tests, isFinal }];
  });
}

/** `vitest-virtual-time.ts` marks the tests that use fake timers. */
function isIndependentOfLoad(test: TestCase): boolean {
  return test.options.retry === 0 || "usesVirtualTime" in test.meta();
}

/**
 * Races are intermittent, so a rerun would hide them. Only the errors that a busy machine explains may get one. A test
 * that hangs, or a lock that does not become free, may be a lost wake-up or a leak.
 */
function tookTooLong(error: SerializedError): boolean {
  if (error["code"] === "LOCK_TIMEOUT") return false;
  const isSlowSetup = /^Hook timed out in \d+ms/.test(error.message) || error.name === "ServerStartError";
  return isSlowSetup || isTimingFailure(error);
}

/** Returns the file, its suites and its tests. */
export function partsOf(module: TestModule): readonly Reported[] {
  return [module, ...module.children.allSuites(), ...module.children.allTests()];
}

/** A skipped part has not passed. */
export function hasPassed(part: Reported): boolean {
  return (part.type === "test" ? part.result().state : part.state()) === "passed";
}

/** Compares by id, because ids are stable across runs. */
export function includesId(list: readonly (Failure | Reported)[], { id }: Failure | Reported): boolean {
  return list.some((part) => part.id === id);
}
