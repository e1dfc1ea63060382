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

/** The stored form of a measurement: the median of each figure, and two ratios. */
export interface Summary extends Omit<Measurement, "rounds">, Figures {
  /** The rate of the workload's first dlock subject, divided by this subject's rate in the same round. */
  readonly dlockRateRatio?: number;
  /** The same for CPU time. */
  readonly dlockCpuRatio?: number;
}

/** Reduces the rounds of one comparison to medians. */
export function summarize(measurements: readonly Measurement[]): readonly Summary[] {
  return measurements.map((measurement) => {
    const { workload, subject, kind } = measurement;
    const dlock = measurements.find((other) => other.workload === workload && other.kind === "dlock");
    const figures = [
      ...figureNames.map((figure) => [figure, median(measurement, figure)] as const),
      ["dlockRateRatio", dlock && medianRatio(dlock, measurement, "rate")] as const,
      ["dlockCpuRatio", dlock && medianRatio(dlock, measurement, "cpu")] as const,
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

/** Returns the median of the ratios to another subject in the same round. */
export function medianRatio(measurement: Measurement, base: Measurement, figure: FigureName): number | undefined {
  return medianOf(
    measurement.rounds.map((round, turn) => {
      const [own, other] = [round[figure], base.rounds[turn]?.[figure]];
      return own === undefined || other === undefined ? undefined : own / other;
    }),
  );
}

function medianOf(values: readonly (number | undefined)[]): number | undefined {
  const sorted = values.filter((value) => value !== undefined).toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)];
}
