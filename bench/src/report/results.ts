import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import type { Versions } from "../run/versions.js";
import type { Subject } from "../subjects/subject.js";
import type { FigureName, Figures } from "./figures.js";

/** One subject under one workload. */
export interface Measurement {
  readonly workload: string;
  readonly subject: string;
  readonly kind: Subject["kind"];
  /** In the order of the turns. */
  readonly rounds: readonly Figures[];
}

/** Says how some workloads were measured. */
export interface Run {
  readonly workloads: readonly string[];
  /** Day, as YYYY-MM-DD. */
  readonly date: string;
  readonly command: string;
  readonly versions: Versions;
}

/** The last measurements of each workload of a comparison. */
export interface ComparisonResult {
  readonly comparison: string;
  /** The latest comes last. */
  readonly runs: readonly Run[];
  readonly measurements: readonly Measurement[];
}

const folder = new URL("../results/", import.meta.url);

/** Writes the measurements of a run in the place of the last ones of the same workloads. */
export function writeResult(comparison: string, run: Run, measurements: readonly Measurement[]): void {
  const last = readResults().find((result) => result.comparison === comparison);
  const stays = (workload: string) => !run.workloads.includes(workload);
  const earlier = last?.runs.map((each) => ({ ...each, workloads: each.workloads.filter(stays) })) ?? [];
  const result: ComparisonResult = {
    comparison,
    runs: [...earlier.filter(({ workloads }) => workloads.length > 0), run],
    measurements: [...(last?.measurements.filter(({ workload }) => stays(workload)) ?? []), ...measurements],
  };
  const short = (_: string, value: unknown) => (typeof value === "number" ? Number(value.toPrecision(4)) : value);
  writeFileSync(new URL(`${comparison}.json`, folder), `${JSON.stringify(result, short, 2)}\n`);
}

/** Writes a table beside the results, as CSV. */
export function writeTable(name: string, table: readonly (readonly string[])[]): void {
  const quoted = (cell: string) => (/[",]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell);
  writeFileSync(new URL(`${name}.csv`, folder), table.map((row) => `${row.map(quoted).join(",")}\n`).join(""));
}

/** Returns the rows of a table without quoted cells, and without its titles; none if it was never written. */
export function readRows(name: string): readonly (readonly string[])[] {
  const file = new URL(`${name}.csv`, folder);
  const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  return lines.slice(1).map((line) => line.split(","));
}

/** Returns the last results of all comparisons that were ever run. */
export function readResults(): readonly ComparisonResult[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(".json"))
    .map((name) => JSON.parse(readFileSync(new URL(name, folder), "utf8")) as ComparisonResult);
}

/** Returns the median of a figure over the rounds; `undefined` if it was not measured. */
export function median({ rounds }: Measurement, figure: FigureName): number | undefined {
  return middle(rounds.map((round) => round[figure]));
}

/** Returns the median of the ratios to another subject in the same round. */
export function medianRatio(measurement: Measurement, base: Measurement, figure: FigureName): number | undefined {
  return middle(
    measurement.rounds.map((round, turn) => {
      const [own, other] = [round[figure], base.rounds[turn]?.[figure]];
      return own === undefined || other === undefined ? undefined : own / other;
    }),
  );
}

function middle(values: readonly (number | undefined)[]): number | undefined {
  const sorted = values.filter((value) => value !== undefined).toSorted((one, other) => one - other);
  return sorted[Math.floor(sorted.length / 2)];
}
