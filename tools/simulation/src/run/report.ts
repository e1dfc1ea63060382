import * as fc from "fast-check";
import type { Simulation } from "../world/simulation.js";
import { run, type RunPlan } from "./run.js";

const maxTraceLines = 40;

/**
 * Describes a failed run: its violation, the command that repeats it, and the end of its trace with the fewest faults.
 */
export async function describeFailure(plan: RunPlan, failed: Simulation): Promise<string> {
  const faults = await shrinkFaults(plan, failed);
  const { violation, trace } = await run({ ...plan, faults });
  const command = `pnpm --filter simulation start --scenario ${plan.name} --seed ${plan.seed}`;
  return [
    `FAILED ${plan.name}, seed ${plan.seed}: ${failed.violation?.check}: ${failed.violation?.message}`,
    `Repeat it: ${command} --trace`,
    `With ${faults.length} of its ${failed.plannedFaults.length} faults (--faults=${faults.join()}), the trace ends with:`,
    ...trace.lines(violation?.key).slice(-maxTraceLines),
  ].join("\n");
}

/** Leaves out faults as long as the same check fails. */
async function shrinkFaults(plan: RunPlan, failed: Simulation): Promise<readonly number[]> {
  const all = [...(plan.faults ?? failed.plannedFaults)];
  const passes = async (faults: number[]): Promise<boolean> =>
    (await run({ ...plan, faults })).violation?.check !== failed.violation?.check;
  let shrunk = all;
  // This plugin replaces the default reporter, which would reject.
  const keepCounterexample: fc.Plugin<[number[]]> = () => ({
    onAllRunsComplete: ({ counterexample }) => {
      shrunk = counterexample?.[0] ?? all;
    },
  });
  const parameters = { numRuns: 1, seed: 0, noDefaultPlugins: true, plugins: [keepCounterexample] };
  await fc.assert<[number[]]>(fc.property(fc.subarray(all), passes), { ...parameters, examples: [[all]] });
  return shrunk;
}
