import type { Subject } from "../subjects/subject.js";
import { type FigureName, figureNames, type Figures } from "./figures.js";

/** One subject under one workload. */
export interface Measurement {
  readonly workload: string;
  readonly subject: string;
  readonly kind: Subject["kind"];
  /** In the order in which they ran. */
  readonly rounds: readonly Figures[];
}

/** The stored form of a measurement: the median of each figure. */
export interface Summary extends Omit<Measurement, "rounds">, Figures {
  /** The rates of the slowest and the fastest round. */
  readonly minRate?: number;
  readonly maxRate?: number;
}

/** Reduces the rounds of one comparison to medians. */
export function summarize(measurements: readonly Measurement[]): readonly Summary[] {
  return measurements.map((measurement) => {
    const { workload, subject, kind, rounds } = measurement;
    const rates = rounds.flatMap(({ rate }) => rate ?? []).toSorted((a, b) => a - b);
    const figures = [
      ...figureNames.map((figure) => [figure, median(measurement, figure)] as const),
      ["minRate", rates[0]] as const,
      ["maxRate", rates.at(-1)] as const,
    ];
    const rounded = figures.flatMap(([name, value]) =>
      value === undefined ? [] : [[name, Number(value.toPrecision(4))]],
    );
    return { workload, subject, kind, ...(Object.fromEntries(rounded) as Figures) };
  });
}

/** Returns the median of a figure over the rounds, or `undefined` if it was not measured. */
export function median({ rounds }: Measurement, figure: FigureName): number | undefined {
  return medianOf(rounds.map((round) => round[figure]));
}

/** Divides two figures. Returns `undefined` if either was not measured. */
export function ratioOf(figure: number | undefined, base: number | undefined): number | undefined {
  return figure === undefined || base === undefined ? undefined : figure / base;
}

/** Returns the median of the values that are defined. */
export function medianOf(values: readonly (number | undefined)[]): number | undefined {
  const sorted = values.filter((value) => value !== undefined).toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)];
}
