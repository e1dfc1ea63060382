import { Rotation } from "./run/rotation.js";
import { isWanted, readSettings, type Settings } from "./run/settings.js";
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
if (!settings.report) for (const each of comparisons) if (isWanted(each.name, settings.only)) await run(each, settings);
if (settings.write || settings.report) writePage();

async function run(comparison: Comparison, { workload: wanted, write }: Settings): Promise<void> {
  const chosen = workloads.filter(({ name }) => comparison.workloads.includes(name) && isWanted(name, wanted));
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
    // The folder of another build is nobody else's.
    const command = ["pnpm --filter bench start", ...args].join(" ").replace(/(--against[= ])\S+/g, "$1…");
    const date = new Date().toISOString().slice(0, 10);
    const { ground, packages } = readVersions(await server.version?.());
    const names = chosen.map(({ name }) => name).join(" ");
    const about = { workloads: names, date, command, environment: ground.join("; "), packages: packages.join("; ") };
    writeResult(comparison.name, about, summarize(measurements));
  } finally {
    rotation.stop();
    await server.stop();
  }
}
