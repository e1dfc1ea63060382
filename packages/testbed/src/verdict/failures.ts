import { relative } from "node:path";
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
    const isFinal = (part.type === "test" && part.options.retry === 0) || provesDefect(errors);
    return [{ id: part.id, title, module, errors, tests, isFinal }];
  });
}

/**
 * Returns true for errors that a busy machine cannot explain. Two holders of one lock are always a bug.
 *
 * So is an uncaught error in a child process when the test otherwise passes: the error may come from another test, so a
 * rerun would prove nothing. If the test itself failed too, machine load may have caused both errors.
 */
function provesDefect(errors: readonly SerializedError[]): boolean {
  return errors.some(({ name }) => name === "Overlap") || errors[0]?.name === "Uncaught";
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
