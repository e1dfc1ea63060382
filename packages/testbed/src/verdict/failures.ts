import { relative } from "node:path";
import type { SerializedError } from "vitest";
import type { TestCase, TestModule, TestSuite } from "vitest/node";

/** A test that failed, or a file or a suite that could not be prepared. */
export interface Failure {
  readonly id: string;
  /** Ids of the tests to run again. */
  readonly tests: readonly string[];
  readonly title: string;
  readonly module: TestModule;
  readonly errors: readonly SerializedError[];
  /** Whether its test may not run again. */
  readonly isFinal: boolean;
}

type Reported = TestModule | TestSuite | TestCase;

/** Returns what failed in a file. */
export function failuresOf(module: TestModule): readonly Failure[] {
  const file = relative(module.project.config.root, module.moduleId);
  return partsOf(module).flatMap((one) => {
    const errors = one.type === "test" ? one.result().errors : one.errors();
    if (!errors?.length) return [];
    const title = one.type === "module" ? file : `${file} > ${one.fullName}`;
    const tests = one.type === "test" ? [one.id] : [...one.children.allTests()].map(({ id }) => id);
    const isFinal = (one.type === "test" && one.options.retry === 0) || showDefect(errors);
    return [{ id: one.id, title, module, errors, tests, isFinal }];
  });
}

/**
 * Two holders of one lock are a defect however busy the machine is. So is an error that a child process did not catch, in a test that passes
 * otherwise: the error may belong to another test, and then a repeat shows nothing. Where the test fails too, the machine may have caused both.
 */
function showDefect(errors: readonly SerializedError[]): boolean {
  return errors.some(({ name }) => name === "Overlap") || errors[0]?.name === "Uncaught";
}

/** Returns the file, its suites and its tests. */
export function partsOf(module: TestModule): readonly Reported[] {
  return [module, ...module.children.allSuites(), ...module.children.allTests()];
}

/** Returns false also for a part that was skipped. */
export function hasPassed(part: Reported): boolean {
  return (part.type === "test" ? part.result().state : part.state()) === "passed";
}

/** Compares ids, which are the same in every run. */
export function has(list: readonly (Failure | Reported)[], { id }: Failure | Reported): boolean {
  return list.some((one) => one.id === id);
}
