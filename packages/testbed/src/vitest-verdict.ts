import { relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { StallMonitor } from "@dlock/conformance";
import type { SerializedError } from "vitest";
import { createVitest, type Reporter, type TestModule, type Vitest } from "vitest/node";

/** How often a test that failed has to pass alone. */
const repeats = 5;
/** However busy the machine is, a repeat gets at most so many times the time. */
const slowestPace = 3;
/** More failures are no accident, and nobody would read a longer list. */
const mostAccidents = 20;
/** Of each failure so many lines are said at the end. */
const lines = 12;

/** A test that failed, or a suite that could not be prepared. */
interface Failure {
  readonly id: string;
  /** Ids of the tests to run again. */
  readonly tests: readonly string[];
  readonly title: string;
  readonly module: TestModule;
  readonly errors: readonly SerializedError[];
  /** Whether its test may not run again. */
  readonly isFinal: boolean;
}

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

  async onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[]): Promise<void> {
    const passed = modules.flatMap(({ children }) => [...children.allTests("passed")]).length;
    const failures = modules.flatMap(failuresOf);
    const accidents = failures.length > mostAccidents ? [] : failures.filter(({ isFinal }) => !isFinal);
    const again = accidents.length > 0 ? await this.#runAlone(accidents) : { failures: [], unhandled: [] };
    const harmless = accidents.filter((accident) => !has(again.failures, accident));
    const defects = [
      ...failures.filter((failure) => !harmless.includes(failure)),
      // The tests of a suite that could not be prepared ran for the first time.
      ...again.failures.filter((failure) => !has(failures, failure)),
      ...[...unhandled, ...again.unhandled].map((error) => ({
        title: "an error that nobody handled",
        errors: [error],
      })),
    ];
    // Vitest has set it for what has passed since.
    if (harmless.length > 0 && defects.length === 0) process.exitCode = 0;
    // Then the servers have ended, and have said what child processes did not catch.
    process.once("exit", (status) => {
      for (const { title, errors } of defects) console.log(`FAILED ${title}\n${excerpt(errors)}`);
      for (const { title, errors } of harmless)
        console.log(`dlock: failed once, and passed ${repeats} times alone: ${title} (${firstLine(errors)})`);
      const failed = Math.max(defects.length, status === 0 ? 0 : 1);
      console.log(`${passed + harmless.length} passed, ${failed} failed${this.#leftOut ? `; ${this.#leftOut}` : ""}`);
    });
  }

  /** Runs tests one after the other, while nothing else runs, until they fail or have passed often enough. Resolves with what failed. */
  async #runAlone(accidents: readonly Failure[]) {
    const { config, vite } = this.#vitest;
    const pace = Math.max(Number(config.env?.["DLOCK_PACE"] ?? 1), await paceOfMachine());
    const how = pace > 1 ? `, with ${pace} times the time` : "";
    console.log(`dlock: ${accidents.length} failed beside others; each runs again alone, ${repeats} times${how} …`);
    const alone = await createVitest("test", {
      root: config.root,
      config: vite.config.configFile ?? false,
      watch: false,
      // What they prepared is still there.
      globalSetup: [],
      reporters: [{}],
      isolate: true,
      maxWorkers: 1,
      maxConcurrency: 1,
      env: { DLOCK_PACE: String(pace) },
    });
    const failures: Failure[] = [];
    const unhandled: SerializedError[] = [];
    for (let time = 1; time <= repeats; time++) {
      const left = accidents.filter((accident) => !has(failures, accident));
      const specifications = [...new Set(left.map(({ module }) => module))].map((module) => {
        const testIds = left.filter((failure) => failure.module === module).flatMap(({ tests }) => tests);
        return alone.getRootProject().createSpecification(module.moduleId, { testIds });
      });
      if (specifications.length === 0) break;
      const result = await alone.runTestSpecifications(specifications);
      failures.push(...result.testModules.flatMap(failuresOf));
      unhandled.push(...(result.unhandledErrors as SerializedError[]));
    }
    await alone.close();
    return { failures, unhandled };
  }
}

/**
 * Resolves with the factor by which other programs slow the machine down; call it while no test runs. Only they may give a repeat more time:
 * on a quiet machine that would let code pass that is always too slow.
 */
async function paceOfMachine(): Promise<number> {
  // The monitor tells of the last second.
  await sleep(1_000);
  return Math.min(slowestPace, Math.round(StallMonitor.get().slowness()));
}

function failuresOf(module: TestModule): readonly Failure[] {
  const file = relative(module.project.config.root, module.moduleId);
  const { children } = module;
  return [module, ...children.allSuites(), ...children.allTests()].flatMap((one) => {
    const errors = one.type === "test" ? one.result().errors : one.errors();
    if (!errors?.length) return [];
    const title = one.type === "module" ? file : `${file} > ${one.fullName}`;
    const tests = one.type === "test" ? [one.id] : [...one.children.allTests()].map(({ id }) => id);
    // Two holders of one lock at the same time are a defect however busy the machine is.
    const isFinal = (one.type === "test" && one.options.retry === 0) || errors.some(({ name }) => name === "Overlap");
    return [{ id: one.id, title, module, errors, tests, isFinal }];
  });
}

function has(failures: readonly Failure[], { id }: Failure): boolean {
  return failures.some((failure) => failure.id === id);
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
