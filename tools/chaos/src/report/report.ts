import { writeFileSync } from "node:fs";
import { mostBehind } from "../run/build.js";
import type { CellMinimum } from "../run/cell-minimum.js";
import type { CellSummary } from "../run/cell-summary.js";
import type { Control } from "../run/controls.js";
import { cellsAsCsv, cellsFile } from "./cells.js";

/** The data of a report. */
export interface ReportData extends CellMinimum {
  readonly summaries: readonly CellSummary[];
  readonly controls: readonly Control[];
  /** The names of the setups that could run here, also of those that did not. */
  readonly setups: readonly string[];
  readonly seed: number;
  /** The last build on which cells ran. */
  readonly commit: string;
}

/** Writes the summary of a run to a page, and its cells to `results/cells.csv`. */
export function writeReport(page: string, data: ReportData): void {
  writeFileSync(page, pageOf(data));
  writeFileSync(cellsFile, cellsAsCsv(data.summaries));
}

/** Returns the page. It has a row for each server, however many ways there are to use one. */
export function pageOf({ summaries, controls, setups, sections, faults, seed, commit }: ReportData): string {
  const total = (count: (summary: CellSummary) => number): string => sumOf(summaries, count);
  const rows = [...new Set(summaries.map(serverOf))].toSorted().map((name) => rowOf(name, summaries));
  const day = new Date(Math.max(...summaries.map(({ begun }) => begun))).toISOString().slice(0, 10);
  const earlier = summaries.filter((cell) => cell.commit !== commit).length;
  const others =
    earlier === 0 ? "" : ` Cells of earlier builds, at most ${mostBehind} commits of the packages away: ${earlier}.`;
  const missing = setups.filter((name) => !summaries.some(({ backend }) => backend === name)).toSorted();
  const gaps = missing.length === 0 ? "" : ` **These setups have not run:** \`${missing.join("`, `")}\`.`;
  return `# What happens on bad days

Worker processes share locks on real servers while processes are paused and killed, links freeze, servers lose their data, and clocks jump. Afterwards, [checkers](../tools/chaos/README.md#what-a-checker-finds) search all that the processes recorded for broken promises.

The figures are of the commit \`${commit}\`, measured on ${day}.${others}${gaps}

- **${total((cell) => cell.sections)} critical sections** ran under **${total((cell) => cell.effective)} faults** that took effect, in ${summaries.length} cells. A cell is one kind of fault, or a mix of all, on one [setup](../tools/chaos/README.md#setups): a server with a strategy, a deployment or a fleet of several releases.
- **Violations that the guarantees do not announce: ${total(unannounced)}.**
- There were ${total((cell) => cell.announced)} [announced](guarantees.md) ones. The backend forgot a hold or ended it early, tokens went back after lost data and a moved clock, or a connection ended and the server knew that milliseconds before the holder.
- A register that checks fencing tokens accepted **${total((cell) => cell.violations["stale"] ?? 0)} writes of former holders**, and refused ${total((cell) => cell.refused)}. A register without tokens accepted ${total((cell) => cell.unfenced)}.
- The checkers noticed ${controls.filter(({ noticed }) => noticed.length > 0).length} of ${controls.length} providers that were broken on purpose.

| server | setups | sections | faults | announced violations, by fault |
| --- | --: | --: | --: | --- |
${rows.join("\n")}

[cells.csv](../tools/chaos/results/cells.csv) has a row for each cell, and [the known gaps](../tools/chaos/README.md#known-gaps) say what is not tested. This command writes both the page and the rows:

\`\`\`sh
pnpm --filter chaos start --backend all --nemesis each \\
  --sections ${sections} --faults ${faults} --seed ${seed} --report docs/fault-injection.md
\`\`\`
`;
}

function serverOf({ backend }: CellSummary): string {
  return backend.replace(/-.*/, "");
}

function rowOf(server: string, summaries: readonly CellSummary[]): string {
  const cells = summaries.filter((cell) => serverOf(cell) === server);
  const faults = new Set(cells.filter((cell) => cell.announced > 0).map((cell) => cell.fault));
  const announced = [...faults].map(
    (fault) => `\`${fault}\` ${sumOf(cells, (cell) => (cell.fault === fault ? cell.announced : 0))}`,
  );
  const setups = new Set(cells.map((cell) => cell.backend)).size;
  const counts = [setups, sumOf(cells, (cell) => cell.sections), sumOf(cells, (cell) => cell.effective)];
  return `| ${[server, ...counts, announced.join(", ") || "none"].join(" | ")} |`;
}

function unannounced({ violations, announced }: CellSummary): number {
  return Object.values(violations).reduce((sum, count) => sum + count, 0) - announced;
}

/** Returns a sum with a space between the thousands. */
function sumOf(cells: readonly CellSummary[], count: (summary: CellSummary) => number): string {
  return String(cells.reduce((sum, cell) => sum + count(cell), 0)).replaceAll(/\B(?=(\d{3})+$)/g, " ");
}
