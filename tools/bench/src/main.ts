import { otherBuildsOf, Rotation, supports } from "./run/rotation.js";
import { checkFilter, isSelected, readSettings, type Settings } from "./run/settings.js";
import { describeRun } from "./run/versions.js";
import { writePage } from "./report/page.js";
import { printTable } from "./report/print-table.js";
import { type Measurement, summarize } from "./report/measurement.js";
import { writeResult } from "./report/results.js";
import { workloadTable } from "./report/workload-table.js";
import { startServer } from "./servers/start-server.js";
import { comparisons } from "./subjects/all-comparisons.js";
import type { Comparison } from "./subjects/comparison.js";
import { jvmVersions } from "./subjects/jvm.js";
import { workloads } from "./workloads/all-workloads.js";
import type { Workload } from "./workloads/workload.js";

const settings = readSettings(process.argv.slice(2));
if (settings.write && jvmVersions().length === 0) {
  throw new Error("The published results include Redisson and Curator. Run: mvn -f tools/bench/java");
}
const selected = settings.report ? [] : comparisons.filter(({ name }) => isSelected(name, settings.only));
if (!settings.report) {
  checkFilter(
    "--only",
    settings.only,
    comparisons.map(({ name }) => name),
  );
  checkFilter("--workload", settings.workload, selected.flatMap(availableWorkloads));
  checkFilter("--subject", settings.subject, selected.flatMap(subjectNames));
}
for (const comparison of selected) await run(comparison, settings);
if (settings.write || settings.report) writePage();

function availableWorkloads({ workloads: published, extras = [] }: Comparison): readonly string[] {
  return settings.workload.length === 0 ? published : [...published, ...extras];
}

function chosenWorkloads(comparison: Comparison): Workload[] {
  return workloads.filter(
    ({ name }) => availableWorkloads(comparison).includes(name) && isSelected(name, settings.workload),
  );
}

/** Returns the names of the subjects that can run a chosen workload, including the other builds of dlock. */
function subjectNames(comparison: Comparison): string[] {
  return comparison.subjects
    .filter((subject) => chosenWorkloads(comparison).some((workload) => supports(subject, workload)))
    .flatMap((subject) => [subject, ...otherBuildsOf(subject, settings)])
    .map(({ name }) => name);
}

async function run(comparison: Comparison, { write }: Settings): Promise<void> {
  const chosen = chosenWorkloads(comparison);
  // Debian does not package MySQL, so a casual run of everything must not depend on it.
  const isOptedOut = comparison.server === "mysql" && settings.only.length === 0 && !write;
  if (chosen.length === 0 || isOptedOut) return;
  const server = await startServer(comparison.server);
  const rotation = new Rotation(comparison, server, settings);
  const measurements: Measurement[] = [];
  try {
    for (const workload of chosen) {
      const measured = await rotation.run(workload);
      measurements.push(...measured);
      printTable(`${comparison.title}: ${workload.title}`, workloadTable(measured));
    }
    if (!write) return;
    const names = chosen.map(({ name }) => name);
    const about = describeRun("start", names, await server.version?.());
    writeResult(comparison.name, about, summarize(measurements));
  } finally {
    rotation.stop();
    await server.stop();
  }
}
