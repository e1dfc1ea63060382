import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { autoType, csvFormat, csvFormatRows, csvParse, csvParseRows } from "d3-dsv";
import { figureNames } from "./figures.js";
import type { Summary } from "./measurement.js";
import type { Table } from "./workload-table.js";

/** Records how a set of workloads was measured. */
export interface Run {
  /** The names of the workloads, separated by spaces. */
  readonly workloads: string;
  /** The date, as YYYY-MM-DD. */
  readonly date: string;
  readonly command: string;
  /** The server, Node and the processors, separated by semicolons. */
  readonly environment: string;
  readonly packages: string;
}

/** The latest measurements of each workload of a comparison. */
export interface ComparisonResult {
  readonly comparison: string;
  /** Ordered from oldest to newest. */
  readonly runs: readonly Run[];
  readonly measurements: readonly Summary[];
}

type Row<Fields> = Fields & { readonly comparison: string };

const fileOf = (name: string): URL => new URL(`../results/${name}.csv`, import.meta.url);
const read = (name: string): string => (existsSync(fileOf(name)) ? readFileSync(fileOf(name), "utf8") : "");

/** Stores the measurements of a run and drops earlier results of the same workloads. */
export function writeResult(comparison: string, run: Run, measurements: readonly Summary[]): void {
  const measured = run.workloads.split(" ");
  const isKept = (row: Row<object>, workload: string): boolean =>
    row.comparison !== comparison || !measured.includes(workload);

  const earlierRuns = readRuns().flatMap((row) => {
    const workloads = row.workloads.split(" ").filter((workload) => isKept(row, workload));
    return workloads.length === 0 ? [] : [{ ...row, workloads: workloads.join(" ") }];
  });
  writeFileSync(fileOf("runs"), `${csvFormat([...earlierRuns, { comparison, ...run }])}\n`);

  const earlier = readMedians().filter((row) => isKept(row, row.workload));
  const rows = [...earlier, ...measurements.map((summary) => ({ comparison, ...summary }))];
  const columns = ["comparison", "workload", "subject", "kind", "minRate", "maxRate", ...figureNames] as const;
  writeFileSync(fileOf("medians"), `${csvFormat(rows, columns)}\n`);
}

/** Returns the latest results of a comparison, which are empty if it never ran. */
export function readResult(comparison: string): ComparisonResult {
  const isOwn = (row: Row<object>): boolean => row.comparison === comparison;
  return { comparison, runs: readRuns().filter(isOwn), measurements: readMedians().filter(isOwn) };
}

/** Returns the stored results of all subjects of one workload. */
export function summariesOf(
  results: readonly ComparisonResult[],
  comparison: string,
  workload: string,
): readonly Summary[] {
  const measurements = results.find((result) => result.comparison === comparison)?.measurements ?? [];
  return measurements.filter((summary) => summary.workload === workload);
}

function readRuns(): readonly Row<Run>[] {
  return csvParse<keyof Row<Run>>(read("runs"));
}

function readMedians(): readonly Row<Summary>[] {
  const withoutEmptyCells = (row: object) =>
    Object.fromEntries(Object.entries(row).filter(([, cell]) => cell !== null));
  return csvParse(read("medians"), (row) => withoutEmptyCells(autoType(row)) as Row<Summary>);
}

/** Writes a table as a CSV file in the results folder. */
export function writeTable(name: string, table: Table): void {
  writeFileSync(fileOf(name), `${csvFormatRows(table.map((row) => [...row]))}\n`);
}

/** Returns the rows of a table without its header, or no rows if it was never written. */
export function readRows(name: string): Table {
  return csvParseRows(read(name)).slice(1);
}
