import type { Reporter, TestModule, TestSpecification } from "vitest/node";
import { failuresOf } from "./failures.js";

const intervalMs = 15_000;

/** A Vitest reporter that prints a line of progress at intervals, where Vitest's own print one for each file or test. */
export class Progress implements Reporter {
  #finishedFiles = 0;
  #passedTests = 0;
  #failures = 0;
  #timer: NodeJS.Timeout | undefined;

  onTestRunStart(files: readonly TestSpecification[]): void {
    const since = performance.now();
    this.#timer = setInterval(() => {
      // Until the first file has finished, the run may still be installing servers, and says so itself.
      if (this.#finishedFiles === 0) return;
      const seconds = Math.round((performance.now() - since) / 1_000);
      const tests = `passed: ${this.#passedTests}, failed: ${this.#failures}`;
      console.log(`dlock: ${this.#finishedFiles} of ${files.length} test files after ${seconds} s (${tests})`);
    }, intervalMs).unref();
  }

  onTestModuleEnd(module: TestModule): void {
    this.#finishedFiles += 1;
    this.#passedTests += [...module.children.allTests("passed")].length;
    this.#failures += failuresOf(module).length;
  }

  onTestRunEnd(): void {
    clearInterval(this.#timer);
    this.#finishedFiles = 0;
    this.#passedTests = 0;
    this.#failures = 0;
  }
}
