import { writeFileSync } from "node:fs";
import type { CellMinimum } from "../run/cell-minimum.js";
import type { CellSummary } from "../run/cell-summary.js";
import type { Control } from "../run/controls.js";
import { shortCells } from "../run/short-cells.js";
import { cellsAsCsv, cellsFile } from "./cells.js";
import { checkerNames } from "./problems.js";

/** The results of a run, and the options that it ran with. */
export interface ReportData extends CellMinimum {
  readonly summaries: readonly CellSummary[];
  readonly controls: readonly Control[];
  /** The names of all setups that are available on this machine, including those that did not run. */
  readonly setups: readonly string[];
  readonly seed: number;
  /** The newest commit that cells ran on. */
  readonly commit: string;
  /** The version of dlock at that commit. */
  readonly version: string;
}

const simulationSection = `## Deterministic simulation

Fault injection cannot replay a run, because the timing of real servers varies. The [simulator](../../tools/simulation/README.md) can: it runs the unchanged \`@dlock/core\` for several clients on a virtual clock, against simulated servers and a simulated network. A seed determines every delay and fault, so a failure repeats exactly.

The simulation does not cover the real adapters: their Lua scripts, their SQL, the ZooKeeper protocol and the drivers. Fault injection and the conformance tests cover those on real servers. The simulator's page lists [its other limits](../../tools/simulation/README.md#what-is-not-covered).`;

/** Writes the summary of a run to the Markdown file `page`, and one row per cell to `results/cells.csv`. */
export function writeReport(page: string, data: ReportData): void {
  writeFileSync(page, formatPage(data));
  writeFileSync(cellsFile, cellsAsCsv(data.summaries));
}

/** Returns the text of docs/contributing/fault-injection.md. Its table combines all setups of a server in one row. */
export function formatPage(data: ReportData): string {
  const { summaries, controls, setups, sections, faults, seed, commit, version } = data;
  const total = (count: (summary: CellSummary) => number): string => sumOf(summaries, count);
  const forbidden = total(unannounced);
  const rows = [...new Set(summaries.map(serverOf))].toSorted().map((name) => formatRow(name, summaries));
  const day = new Date(Math.max(...summaries.map(({ begun }) => begun))).toISOString().slice(0, 10);
  const isOneBuild = summaries.every((cell) => cell.commit === commit);
  const builds = isOneBuild ? `dlock ${version} at commit \`${commit}\`` : `builds of dlock ${version}`;
  const missing = setups.filter((name) => !summaries.some(({ backend }) => backend === name)).toSorted();
  return `# Fault injection

dlock is tested under failures on real servers. Worker processes compete for locks while the test pauses and kills processes, freezes connections, wipes servers and moves clocks. Afterwards, [checkers](../../tools/chaos/README.md#checkers) search the recorded history for violations of the [guarantees](../configuration.md#guarantees-by-backend).

## Results

- **${total((cell) => cell.sections)} critical sections** ran under **${total((cell) => cell.effective)} faults** that took effect, in ${summaries.length} cells. A cell tests one kind of [fault](../../tools/chaos/README.md#faults), or a mix of all kinds, on one [setup](../../tools/chaos/README.md#setups). A setup is a server with a particular strategy, deployment or mix of dlock versions, or a migration between two servers.
- **The checkers found ${forbidden} ${forbidden === "1" ? "violation" : "violations"} that the guarantees forbid.**${failedCellsNote(summaries)}
- They found ${total((cell) => cell.announced)} violations that the guarantees allow. In these cases, the backend forgot a lock or expired it early, a job ran again after its session or connection had ended, or the server noticed a closed connection milliseconds before the holder did. Fencing tokens went backwards after both data loss and a clock jump. A token was also out of order if its holder had lost the lock, and started only after its successor.
- While tokens grew, a resource that checks them accepted **${total((cell) => (cell.violations["stale"] ?? 0) - (cell.announcedBy["stale"] ?? 0))} stale writes** from former holders. It accepted ${total((cell) => cell.announcedBy["stale"] ?? 0)} after tokens had gone backwards. A resource without that check accepted ${total((cell) => cell.unfenced)} in all. The check rejected ${total((cell) => cell.refused)} writes, including those of current holders whose tokens had gone backwards.
${lossFindings(summaries)}
- As a control, the checkers caught ${controls.filter(({ caughtBy }) => caughtBy.length > 0).length} of ${controls.length} deliberately broken providers.

| Server | Setups | Critical sections | Faults | Violations that the guarantees allow |
| --- | --: | --: | --: | --- |
${rows.join("\n")}

The last column names the checker that found each kind of violation. The run ended on ${day} with Node ${process.versions.node}, and used ${builds}.
${missingSetupsNote(missing)}
[cells.csv](../../tools/chaos/results/cells.csv) has the fault and the commit of each cell, and the [known gaps](../../tools/chaos/README.md#known-gaps) list what is not tested. This command repeats the run, and rewrites both this page and that file. Its counts are the minimum per cell.

\`\`\`sh
pnpm --filter chaos start --backend all --nemesis each --parallel 3 \\
  --sections ${sections} --faults ${faults} --seed ${seed} --report docs/contributing/fault-injection.md
\`\`\`

${simulationSection}
`;
}

/** Returns the list items about losses. A lock under an id has no signal, and a mixed fleet also runs the code of the latest release. */
function lossFindings(summaries: readonly CellSummary[]): string {
  const current = summaries.filter(({ backend }) => !/-(?:released|tickets)$/.test(backend));
  const total = (count: (summary: CellSummary) => number): string => sumOf(current, count);
  const falseAlarms = sumOf(summaries, (cell) => cell.violations["false-alarm"] ?? 0);
  return `- A rival got the lock of ${total((cell) => cell.overlapped)} holders before their release, as after a pause, a failover or a forced release. **dlock [told](../how-a-lock-works.md#when-a-holder-finds-out) ${total((cell) => cell.toldEarly + cell.toldAtRelease)} of them:** ${total((cell) => cell.toldEarly)} while they were working, and ${total((cell) => cell.toldAtRelease)} at their release. A release [misses some losses](design.md#what-a-release-can-tell), and [a late reply](../../tools/chaos/README.md#known-gaps) can make a holder count as overlapped. These counts leave out permits, and the setups with ids or earlier versions.
- Of the ${sumOf(summaries, (cell) => cell.alarms)} losses that the reply to a release reported, **${falseAlarms} ${falseAlarms === "1" ? "was a false alarm" : "were false alarms"}.** An alarm counts as false if no forced release, data loss, failover or clock jump explains it.`;
}

/** Returns a paragraph that names the setups without results, and which of them the short run tests. */
function missingSetupsNote(missing: readonly string[]): string {
  if (missing.length === 0) return "";
  const formatNames = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(", ");
  const inShortRun = missing.filter((name) => name in shortCells);
  const shortRunNote =
    inShortRun.length === 0 ? "" : ` Of those, the short fault-injection run in CI covers ${formatNames(inShortRun)}.`;
  return `\n**The figures do not include these setups:** ${formatNames(missing)}.${shortRunNote}\n`;
}

/** Returns a sentence that names the checkers and the cells of the forbidden violations. */
function failedCellsNote(summaries: readonly CellSummary[]): string {
  const failures = summaries.flatMap(({ backend, fault, violations, announcedBy }) =>
    Object.entries(violations)
      .filter(([checker, count]) => count > (announcedBy[checker] ?? 0))
      .map(([checker]) => `\`${checker}\` in \`${backend}\` × \`${fault}\``),
  );
  return failures.length === 0
    ? ""
    : ` See ${failures.join(", and ")}, and the [known gaps](../../tools/chaos/README.md#known-gaps).`;
}

function serverOf({ backend }: CellSummary): string {
  return backend.replace(/-.*/, "");
}

function formatRow(server: string, summaries: readonly CellSummary[]): string {
  const cells = summaries.filter((cell) => serverOf(cell) === server);
  const announced = checkerNames
    .filter((checker) => cells.some((cell) => (cell.announcedBy[checker] ?? 0) > 0))
    .map((checker) => `\`${checker}\` ${sumOf(cells, (cell) => cell.announcedBy[checker] ?? 0)}`);
  const setups = new Set(cells.map((cell) => cell.backend)).size;
  const counts = [setups, sumOf(cells, (cell) => cell.sections), sumOf(cells, (cell) => cell.effective)];
  return `| ${[server, ...counts, announced.join("; ") || "none"].join(" | ")} |`;
}

function unannounced({ violations, announced }: CellSummary): number {
  return Object.values(violations).reduce((sum, count) => sum + count, 0) - announced;
}

/** Returns the sum with thousands separators, such as "1,001,280". */
function sumOf(cells: readonly CellSummary[], count: (summary: CellSummary) => number): string {
  return cells.reduce((sum, cell) => sum + count(cell), 0).toLocaleString("en-US");
}
