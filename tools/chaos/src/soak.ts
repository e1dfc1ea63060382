// The soak test keeps all backends busy in parallel, and fails if memory, handles, connections or stored data grow.
//   pnpm --filter chaos soak --minutes 60 --results tools/chaos/results/soak
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { shareDataTemplates } from "@dlock/testbed";
import { environmentNamed, environments } from "./environments/all-environments.js";
import { withAllDrivers } from "./environments/environment.js";
import { currentCommit } from "./run/build.js";
import { measures, type Sample } from "./soak/sample.js";
import { slopeOf, soakProblems, afterWarmUp } from "./soak/slope.js";
import { soak } from "./soak/soak-run.js";

const { values } = parseArgs({
  options: { backend: { type: "string" }, minutes: { type: "string", default: "60" }, results: { type: "string" } },
});
const seconds = 60 * Number(values.minutes);
if (!(seconds > 0)) throw new Error("--minutes must be a number greater than 0.");
/** These setups are skipped by default, because they combine other setups, or differ from one only in a fault run. */
const redundantSetups =
  /-(?:five|roles|search-path|pool|released|batches|tickets|hot|group|replicated|steady)$|^(?:postgres|zookeeper)-handoff$|^migration-/;
const names = values.backend?.split(",") ?? Object.keys(environments).filter((name) => !redundantSetups.test(name));
const runs = [
  ...names.map((name) => ({ name, open: environmentNamed(name), isControl: false })),
  ...["redis", "postgres"].map((name) => ({ name: `${name}-control`, open: environmentNamed(name), isControl: true })),
];
const commit = currentCommit();
console.log(`commit ${commit}, ${runs.length} setups for ${values.minutes} minutes`);

const removeTemplates = shareDataTemplates();
const opened = [];
// Start the setups one at a time. If all servers started together, they would time out.
for (const run of runs) opened.push({ ...run, environment: withAllDrivers(await run.open(2, false)) });
const results = await Promise.all(
  opened.map(async ({ name, environment, isControl }) => {
    const samples: Sample[] = [];
    try {
      for await (const sample of soak(environment, seconds, isControl)) samples.push(sample);
      return { name, samples, problems: soakProblems(samples, isControl) };
    } catch (error) {
      // Do not rethrow, so that the other setups continue.
      return { name, samples, problems: [`stopped after ${samples.length} samples: ${String(error)}`] };
    }
  }),
);
for (const { environment } of opened) await environment.stop();
removeTemplates();

const slopes = results.map(({ name, samples }) => ({
  setup: name,
  commit,
  minutes: values.minutes,
  sections: samples.at(-1)?.sections ?? 0,
  ...Object.fromEntries(
    measures.flatMap((measure) => {
      const { growth, noise } = slopeOf(afterWarmUp(samples), measure);
      return Object.entries({ [measure]: growth, [`${measure} noise`]: noise });
    }),
  ),
}));
console.table(slopes);
writeCsv("slopes.csv", slopes);
writeCsv(
  "samples.csv",
  results.flatMap(({ name, samples }) => samples.map((sample) => ({ setup: name, ...sample }))),
);
const failed = results.filter(({ problems }) => problems.length > 0);
for (const { name, problems } of failed) console.log(`FAILED ${name}: ${problems.join("; ")}`);
console.log(`${results.length - failed.length} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;

function writeCsv(file: string, rows: readonly object[]): void {
  if (values.results === undefined) return;
  mkdirSync(values.results, { recursive: true });
  const lines = [Object.keys(rows[0] ?? {}), ...rows.map((row) => Object.values(row))];
  writeFileSync(join(values.results, file), lines.map((line) => `${line.join(",")}\n`).join(""));
}
