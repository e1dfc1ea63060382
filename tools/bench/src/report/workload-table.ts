import { type FigureName, figureNames } from "./figures.js";
import { columns, formatRatio } from "./format-figure.js";
import { type Measurement, median, ratioOf } from "./measurement.js";

/** The rows of a table, starting with the header. */
export type Table = readonly (readonly string[])[];

/** These figures are also shown as ratios to the first subject. */
const mainFigures: readonly FigureName[] = ["rate", "cpu", "firstLock", "heapPerHold", "heapPerWaiter"];

/** Returns the medians of all subjects under one workload, and the ratios to the first subject. */
export function workloadTable(measurements: readonly Measurement[]): Table {
  const [base] = measurements;
  if (base === undefined) return [];
  const present = figureNames.filter((figure) =>
    measurements.some((measurement) => median(measurement, figure) !== undefined),
  );
  const compared = mainFigures.filter((figure) => present.includes(figure));
  const ratios = measurements.length > 1 ? compared : [];
  return [
    [
      "",
      ...ratios.map((figure) => `${columns[figure].title}, ratio`),
      ...present.map((figure) => columns[figure].title),
    ],
    ...measurements.map((measurement) => [
      measurement.subject,
      ...ratios.map((figure) => formatRatio(ratioOf(median(measurement, figure), median(base, figure)))),
      ...present.map((figure) => {
        const value = median(measurement, figure);
        return value === undefined ? "" : columns[figure].format(value);
      }),
    ]),
  ];
}
