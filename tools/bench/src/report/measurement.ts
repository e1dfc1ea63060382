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

/** What is kept of a measurement: the median of each figure, and two ratios. */
export interface Summary extends Omit<Measurement, "rounds">, Figures {
  /** The rate of the workload's first dlock subject, divided by this subject's rate in the same round. */
  readonly dlockRateRatio?: number;
  /** The same for CPU time. */
  readonly dlockCpuRatio?: number;
}

/** Reduces the rounds of one comparison to medians. */
export function summarize(measurements: readonly Measurement[]): readonly Summary[] {
  return measurements.map((each) => {
    const { workload, subject, kind } = each;
    const dlock = measurements.find((other) => other.workload === workload && other.kind === "dlock");
    const figures = [
      ...figureNames.map((figure) => [figure, median(each, figure)] as const),
      ["dlockRateRatio", dlock && medianRatio(dlock, each, "rate")] as const,
      ["dlockCpuRatio", dlock && medianRatio(dlock, each, "cpu")] as const,
    ];
    const rounded = figures.flatMap(([name, value]) =>
      value === undefined ? [] : [[name, Number(value.toPrecision(4))]],
    );
    return { workload, subject, kind, ...(Object.fromEntries(rounded) as Figures) };
  });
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
