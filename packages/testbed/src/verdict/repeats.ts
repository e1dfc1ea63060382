import { setTimeout as sleep } from "node:timers/promises";
import { StallMonitor } from "@dlock/conformance";
import type { SerializedError } from "vitest";
import { createVitest, type Vitest } from "vitest/node";
import { type Failure, failuresOf, includesId, hasPassed, partsOf } from "./failures.js";

/** How many times a failed test must pass in isolation. */
export const repeats = 5;
/** The largest factor by which a rerun's timings are stretched. `judge` may go higher on a very slow machine. */
const maxPace = 3;

/** The failures and unhandled errors of a run. */
interface Outcome {
  readonly failures: readonly Failure[];
  readonly unhandled: readonly SerializedError[];
}

/**
 * Reruns failed tests in isolation until each fails again or has passed `repeats` times. Resolves with the failures.
 */
export async function repeatAlone(vitest: Vitest, suspects: readonly Failure[]): Promise<Outcome> {
  console.log(`dlock: ${suspects.length} took too long beside others; each runs again alone, ${repeats} times …`);
  const rounds: Outcome[] = [];
  for (let remaining = suspects; remaining.length > 0 && rounds.length < repeats;) {
    const round = await runOnce(vitest, remaining);
    rounds.push(round);
    remaining = remaining.filter((suspect) => !includesId(round.failures, suspect));
  }
  return {
    failures: rounds.flatMap(({ failures }) => failures),
    unhandled: rounds.flatMap(({ unhandled }) => unhandled),
  };
}

/** Reruns the tests once, sequentially. A skipped test has not passed, so it counts as failing again. */
async function runOnce(vitest: Vitest, suspects: readonly Failure[]): Promise<Outcome> {
  const { config, vite } = vitest;
  const pace = Math.max(Number(suspects[0]?.module.project.config.env?.["DLOCK_PACE"] ?? 1), await measurePace());
  if (pace > 1) console.log(`dlock: this repeat gets ${pace} times the time`);
  const isolatedRun = await createVitest("test", {
    root: config.root,
    config: vite.config.configFile ?? false,
    watch: false,
    // The main run's global setup is still in effect.
    globalSetup: [],
    reporters: [{}],
    isolate: true,
    maxWorkers: 1,
  });
  // Vitest does not pass these two options on to projects.
  for (const project of isolatedRun.projects) {
    project.config.maxConcurrency = 1;
    project.config.env = { ...project.config.env, DLOCK_PACE: String(pace) };
  }
  const specifications = [...new Set(suspects.map(({ module }) => module))].map((module) => {
    const moduleFailures = suspects.filter((suspect) => suspect.module === module);
    // A file that failed to load has no test ids, so it is rerun in full.
    const tests = includesId(moduleFailures, module) ? {} : { testIds: moduleFailures.flatMap(({ tests }) => tests) };
    return isolatedRun.getProjectByName(module.project.name).createSpecification(module.moduleId, tests);
  });
  const { testModules, unhandledErrors } = await isolatedRun.runTestSpecifications(specifications);
  await isolatedRun.close();
  const passed = testModules.flatMap(partsOf).filter(hasPassed);
  return {
    failures: [...testModules.flatMap(failuresOf), ...suspects.filter((suspect) => !includesId(passed, suspect))],
    unhandled: unhandledErrors as SerializedError[],
  };
}

/**
 * Measures how much other programs slow the machine down. Call it while no test is running. Only outside load may
 * stretch a rerun's timings, or code that is always too slow would pass on an idle machine.
 */
async function measurePace(): Promise<number> {
  // The monitor reports on the last second, which must not include the tests' own load.
  await sleep(1_000);
  return Math.min(maxPace, Math.round(StallMonitor.get().slowness()));
}
