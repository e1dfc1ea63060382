import { type FigureName, figureNames } from "./figures.js";
import { columns, formatRatio } from "./format-figure.js";
import { type Measurement, median, medianRatio } from "./measurement.js";

/** The rows of a table; the first one has the titles. */
export type Table = readonly (readonly string[])[];

/** Those that are also compared with the first subject. */
const mainFigures: readonly FigureName[] = ["rate", "cpu", "firstLock", "heapPerHold", "heapPerWaiter"];

/** Returns the medians of all subjects under one workload, and the ratios to the first subject. */
export function workloadTable(measurements: readonly Measurement[]): Table {
  const [base] = measurements;
  if (base === undefined) return [];
  const present = figureNames.filter((figure) => measurements.some((each) => median(each, figure) !== undefined));
  const compared = mainFigures.filter((figure) => present.includes(figure));
  const ratios = measurements.length > 1 ? compared : [];
  return [
    [
      "",
      ...ratios.map((figure) => `${columns[figure].title}, ratio`),
      ...present.map((figure) => columns[figure].title),
    ],
    ...measurements.map((each) => [
      each.subject,
      ...ratios.map((figure) => formatRatio(medianRatio(each, base, figure))),
      ...present.map((figure) => {
        const value = median(each, figure);
        return value === undefined ? "" : columns[figure].format(value);
      }),
    ]),
  ];
}
