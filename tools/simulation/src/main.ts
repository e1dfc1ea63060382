import { parseArgs } from "node:util";
import { describeFailure } from "./run/report.js";
import { run } from "./run/run.js";
import { scenarios } from "./scenarios/all.js";

/** These find every sabotaged line that the simulator can reach, and `npm test` runs them. */
const defaultSeeds = 12;

const usage = `Usage: pnpm --filter simulation start [options]
  --seed N         the first seed (default 1); alone, it runs only that seed
  --seeds N        the number of seeds (default ${defaultSeeds})
  --minutes N      run seeds for this time instead
  --scenario NAME  one of ${Object.keys(scenarios).join(", ")}
  --faults=I,J     only these faults of the run, as a failure prints them
  --trace          print every event
  --digests        print a hash of the trace of each run`;

function refuse(problem: string): never {
  console.error(`${problem}\n\n${usage}`);
  process.exit(2);
}

function readOptions() {
  const text = { type: "string" } as const;
  const flag = { type: "boolean" } as const;
  const options = { seed: text, seeds: text, minutes: text, scenario: text, faults: text, trace: flag, digests: flag };
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    return refuse(String(error));
  }
}

function wholeNumber(option: string, text: string, min: number): number {
  if (!/^\d{1,15}$/.test(text) || Number(text) < min) refuse(`--${option} needs a whole number from ${min}: "${text}"`);
  return Number(text);
}

const options = readOptions();
const firstSeed = wholeNumber("seed", options.seed ?? "1", 0);
const minutes = Number(options.minutes ?? Infinity);
if (!(minutes > 0)) refuse(`--minutes needs a positive number: "${options.minutes}"`);
const impliedSeeds = options.seed === undefined ? defaultSeeds : 1;
const unlimitedSeeds = options.minutes === undefined ? impliedSeeds : Infinity;
const maxSeeds = options.seeds === undefined ? unlimitedSeeds : wholeNumber("seeds", options.seeds, 1);
const faults = options.faults?.match(/[^,]+/g)?.map((index) => wholeNumber("faults", index, 0));
const chosen = Object.entries(scenarios).filter(([name]) => name === (options.scenario ?? name));
if (chosen.length === 0) refuse(`There is no scenario "${options.scenario}".`);

// Faults cause thousands of errors, whose stacks would take much of the time.
if (!options.trace) Error.stackTraceLimit = 0;
const startedAt = performance.now();
const totals = { seeds: 0, runs: 0, sections: 0, virtualMs: 0, failures: 0 };
while (totals.failures === 0 && totals.seeds < maxSeeds && performance.now() - startedAt < minutes * 60_000) {
  const seed = firstSeed + totals.seeds;
  for (const [name, scenario] of chosen) {
    const plan = { name, scenario, seed, faults: options.faults === "" ? [] : faults };
    const simulation = await run(plan);
    totals.runs += 1;
    totals.sections += simulation.monitor.sectionCount;
    totals.virtualMs += simulation.now;
    if (options.trace) console.log(simulation.trace.lines().join("\n"));
    if (options.digests) console.log(`${name} ${seed} ${simulation.trace.digest()}`);
    if (simulation.violation === undefined) continue;
    totals.failures += 1;
    console.log(await describeFailure(plan, simulation));
  }
  totals.seeds += 1;
}

const seconds = ((performance.now() - startedAt) / 1_000).toFixed(1);
const hours = (totals.virtualMs / 3_600_000).toFixed(1);
const ran = `${totals.seeds} seeds from ${firstSeed}, ${totals.runs} runs, ${totals.sections} sections`;
// Core keeps the process alive for the calls of crashed clients, which never end.
process.stdout.write(`${ran}, ${hours} virtual hours in ${seconds} s: ${totals.failures} failed\n`, () =>
  process.exit(totals.failures === 0 ? 0 : 1),
);
