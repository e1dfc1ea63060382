import { Rotation } from "./run/rotation.js";
import { isSelected, readSettings, type Settings } from "./run/settings.js";
import { readVersions } from "./run/versions.js";
import { writePage } from "./report/page.js";
import { printTable } from "./report/print-table.js";
import { type Measurement, summarize } from "./report/measurement.js";
import { writeResult } from "./report/results.js";
import { workloadTable } from "./report/workload-table.js";
import { startServer } from "./servers/start-server.js";
import { comparisons } from "./subjects/all-comparisons.js";
import type { Comparison } from "./subjects/comparison.js";
import { workloads } from "./workloads/all-workloads.js";

const args = process.argv.slice(2);
const settings = readSettings(args);
const selected = settings.report ? [] : comparisons.filter(({ name }) => isSelected(name, settings.only));
for (const comparison of selected) await run(comparison, settings);
if (settings.write || settings.report) writePage();

async function run(comparison: Comparison, { workload: patterns, write }: Settings): Promise<void> {
  const chosen = workloads.filter(({ name }) => comparison.workloads.includes(name) && isSelected(name, patterns));
  if (chosen.length === 0) return;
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
    // Keep local paths out of the stored results.
    const command = ["pnpm --filter bench start", ...args].join(" ").replace(/(--against[= ])\S+/g, "$1…");
    const date = new Date().toISOString().slice(0, 10);
    const { environment, packages } = readVersions(await server.version?.());
    const names = chosen.map(({ name }) => name).join(" ");
    const about = {
      workloads: names,
      date,
      command,
      environment: environment.join("; "),
      packages: packages.join("; "),
    };
    writeResult(comparison.name, about, summarize(measurements));
  } finally {
    rotation.stop();
    await server.stop();
  }
}
