import { stripVTControlCharacters } from "node:util";
import type { SerializedError } from "vitest";
import type { Reporter, TestModule, TestRunEndReason, Vitest } from "vitest/node";
import { failuresOf, has } from "./failures.js";
import { repeatAlone, repeats } from "./repeats.js";

/** More failures are no accident, and nobody would read a longer list. */
const mostAccidents = 20;
/** Of each failure so many lines are said at the end. */
const lines = 12;

/**
 * A reporter of vitest that judges the run. A test that fails beside others runs again at the end, alone: if the machine disturbed it, it passes then; a defect
 * shows again. The last lines say what failed, and how many passed.
 */
export class Verdict implements Reporter {
  readonly #leftOut: string | undefined;
  #vitest!: Vitest;

  /** `leftOut` says which tests do not belong to this run, and how to run them. */
  constructor(leftOut?: string) {
    this.#leftOut = leftOut;
  }

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  async onTestRunEnd(
    modules: readonly TestModule[],
    unhandled: readonly SerializedError[],
    reason: TestRunEndReason,
  ): Promise<void> {
    const passed = modules.flatMap(({ children }) => [...children.allTests("passed")]).length;
    const failures = modules.flatMap(failuresOf);
    // No repeat speaks for the tests that an interrupted run left out.
    const mayRepeat = reason !== "interrupted" && failures.length <= mostAccidents;
    const accidents = mayRepeat ? failures.filter(({ isFinal }) => !isFinal) : [];
    const again = accidents.length > 0 ? await repeatAlone(this.#vitest, accidents) : { failures: [], unhandled: [] };
    const harmless = accidents.filter((accident) => !has(again.failures, accident));
    const defects = [
      ...failures.filter((failure) => !harmless.includes(failure)),
      // The tests of a file or a suite that could not be prepared ran for the first time.
      ...again.failures.filter((failure) => !has(failures, failure)),
      ...[...unhandled, ...again.unhandled].map((error) => ({
        title: "an error that nobody handled",
        errors: [error],
      })),
    ];
    // Vitest has set it for what has passed since.
    if (harmless.length > 0 && defects.length === 0) process.exitCode = 0;
    // A mistyped path, or files whose tests all need a missing server, must not look like success. With
    // DLOCK_TEST_BACKENDS the user has left those tests out on purpose.
    if (passed + failures.length === 0 && !process.env["DLOCK_TEST_BACKENDS"]) {
      console.log("dlock: no test ran.");
      process.exitCode = 1;
    }
    // Then the servers have ended, and have said what child processes did not catch.
    process.once("exit", (status) => {
      for (const { title, errors } of defects) console.log(`FAILED ${title}\n${excerpt(errors)}`);
      for (const { title, errors } of harmless) {
        console.log(`dlock: failed once, and passed ${repeats} times alone: ${title} (${firstLine(errors)})`);
      }
      const failed = Math.max(defects.length, status === 0 ? 0 : 1);
      console.log(`${passed + harmless.length} passed, ${failed} failed${this.#leftOut ? `; ${this.#leftOut}` : ""}`);
    });
  }
}

function firstLine([error]: readonly SerializedError[]): string {
  return stripVTControlCharacters(error?.message ?? "")
    .split("\n", 1)[0]!
    .slice(0, 200);
}

function excerpt(errors: readonly SerializedError[]): string {
  const said = stripVTControlCharacters(errors.map(({ message, stack }) => stack ?? message).join("\n"));
  return said
    .split("\n")
    .filter((line) => !/^ +at .*node_modules/.test(line))
    .slice(0, lines)
    .map((line) => `  ${line.slice(0, 300)}`)
    .join("\n");
}
