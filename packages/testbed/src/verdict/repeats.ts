import { setTimeout as sleep } from "node:timers/promises";
import { StallMonitor } from "@dlock/conformance";
import type { SerializedError } from "vitest";
import { createVitest, type Vitest } from "vitest/node";
import { type Failure, failuresOf, has, hasPassed, partsOf } from "./failures.js";

/** How often a test that failed has to pass alone. */
export const repeats = 5;
/** The largest factor that a repeat gets for its times. `judge` takes a larger one on a very slow machine. */
const slowestPace = 3;

/** What went wrong in a run. */
interface Outcome {
  readonly failures: readonly Failure[];
  readonly unhandled: readonly SerializedError[];
}

/** Runs tests again, while nothing else runs, until they fail or have passed often enough. Resolves with what failed. */
export async function repeatAlone(vitest: Vitest, accidents: readonly Failure[]): Promise<Outcome> {
  console.log(`dlock: ${accidents.length} failed beside others; each runs again alone, ${repeats} times …`);
  const rounds: Outcome[] = [];
  for (let left = accidents; left.length > 0 && rounds.length < repeats;) {
    const round = await runOnce(vitest, left);
    rounds.push(round);
    left = left.filter((accident) => !has(round.failures, accident));
  }
  return {
    failures: rounds.flatMap(({ failures }) => failures),
    unhandled: rounds.flatMap(({ unhandled }) => unhandled),
  };
}

/** Runs tests one after the other. One that was skipped has not passed, so it counts as failed again. */
async function runOnce(vitest: Vitest, accidents: readonly Failure[]): Promise<Outcome> {
  const { config, vite } = vitest;
  const pace = Math.max(Number(accidents[0]?.module.project.config.env?.["DLOCK_PACE"] ?? 1), await paceOfMachine());
  if (pace > 1) console.log(`dlock: this repeat gets ${pace} times the time`);
  const alone = await createVitest("test", {
    root: config.root,
    config: vite.config.configFile ?? false,
    watch: false,
    // What they prepared is still there.
    globalSetup: [],
    reporters: [{}],
    isolate: true,
    maxWorkers: 1,
  });
  // Vitest does not pass these two options on to projects.
  for (const project of alone.projects) {
    project.config.maxConcurrency = 1;
    project.config.env = { ...project.config.env, DLOCK_PACE: String(pace) };
  }
  const specifications = [...new Set(accidents.map(({ module }) => module))].map((module) => {
    const here = accidents.filter((accident) => accident.module === module);
    // A file that could not be loaded does not know its tests.
    const tests = has(here, module) ? {} : { testIds: here.flatMap(({ tests }) => tests) };
    return alone.getProjectByName(module.project.name).createSpecification(module.moduleId, tests);
  });
  const { testModules, unhandledErrors } = await alone.runTestSpecifications(specifications);
  await alone.close();
  const passed = testModules.flatMap(partsOf).filter(hasPassed);
  return {
    failures: [...testModules.flatMap(failuresOf), ...accidents.filter((accident) => !has(passed, accident))],
    unhandled: unhandledErrors as SerializedError[],
  };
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
