import { stripVTControlCharacters } from "node:util";
import type { SerializedError } from "vitest";
import type { Reporter, TestModule, TestRunEndReason, Vitest } from "vitest/node";
import { failuresOf, includesId } from "./failures.js";
import { repeatAlone, repeats } from "./repeats.js";

/** With more failures than this, machine load is an unlikely cause and the tests are not rerun. */
const maxRerunFailures = 20;
/** The number of lines that the summary prints for each failure. */
const excerptLines = 12;

/**
 * A Vitest reporter that decides whether the run passed. A failure is final unless it says that something took too
 * long. Such a test is rerun in isolation at the end. Vitest's own `retry` would repeat it under the same load, accept
 * a single success, and not cover a server that fails to start in a file's setup. The last lines of output list the
 * tests that could not run here, the failures, the reruns and the totals.
 */
export class Verdict implements Reporter {
  readonly #leftOut: string | undefined;
  #vitest!: Vitest;

  /** `leftOut` is appended to the totals. It names the tests that this run excludes and how to run them. */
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
    // An interrupted run skipped tests, so successful reruns must not turn it green.
    const mayRepeat = reason !== "interrupted" && failures.length <= maxRerunFailures;
    const suspects = mayRepeat ? failures.filter(({ isFinal }) => !isFinal) : [];
    const rerun = suspects.length > 0 ? await repeatAlone(this.#vitest, suspects) : { failures: [], unhandled: [] };
    const flaky = suspects.filter((suspect) => !includesId(rerun.failures, suspect));
    const defects = [
      ...failures.filter((failure) => !suspects.includes(failure)),
      // The error of the rerun may be graver than the timeout that led to it.
      ...suspects.flatMap((suspect) => rerun.failures.find(({ id }) => id === suspect.id) ?? []),
      // If a file's or suite's setup failed, the rerun was the first run of its tests and may reveal new failures.
      ...rerun.failures.filter((failure) => !includesId(failures, failure)),
      ...[...unhandled, ...rerun.unhandled].map((error) => ({
        title: "an error that nobody handled",
        errors: [error],
      })),
    ];
    // Vitest has already set a failing exit code because of tests that have now passed.
    if (flaky.length > 0 && defects.length === 0) process.exitCode = 0;
    // A mistyped path, or files whose tests all need a missing server, must not look like success. With
    // DLOCK_TEST_BACKENDS the user has left those tests out on purpose.
    if (passed + failures.length === 0 && !process.env["DLOCK_TEST_BACKENDS"]) {
      console.log("dlock: no test ran.");
      process.exitCode = 1;
    }
    // Print on exit, after the teardown has stopped the servers and reported uncaught errors of child processes.
    process.once("exit", (status) => {
      for (const line of modules.flatMap(skipsWithReason)) console.log(line);
      for (const { title, errors } of defects) console.log(`FAILED ${title}\n${excerpt(errors)}`);
      for (const suspect of suspects) {
        const outcome = flaky.includes(suspect) ? `passed ${repeats} times alone` : "failed again";
        console.log(`REPEATED, and ${outcome}: ${suspect.title} (${firstLine(suspect.errors)})`);
      }
      const failed = Math.max(defects.length, status === 0 ? 0 : 1);
      console.log(`${passed + flaky.length} passed, ${failed} failed${this.#leftOut ? `; ${this.#leftOut}` : ""}`);
    });
  }
}

/** A test that gives a reason for its skip lacks something on this machine. Other skips are the run's own selection. */
function skipsWithReason({ children }: TestModule): readonly string[] {
  return [...children.allTests("skipped")].flatMap((test) => {
    const result = test.result();
    return result.state === "skipped" && result.note ? [`SKIPPED ${test.fullName} (${result.note})`] : [];
  });
}

function firstLine([error]: readonly SerializedError[]): string {
  return stripVTControlCharacters(error?.message ?? "")
    .split("\n", 1)[0]!
    .slice(0, 200);
}

function excerpt(errors: readonly SerializedError[]): string {
  const output = stripVTControlCharacters(errors.map(({ message, stack }) => stack ?? message).join("\n"));
  return output
    .split("\n")
    .filter((line) => !/^ +at .*node_modules/.test(line))
    .slice(0, excerptLines)
    .map((line) => `  ${line.slice(0, 300)}`)
    .join("\n");
}
