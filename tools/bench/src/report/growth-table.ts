import type { FigureName } from "./figures.js";
import { columns, formatRatio } from "./format-figure.js";
import type { ComparisonResult } from "./results.js";
import type { Table } from "./workload-table.js";

/** Each step compares one figure under a smaller and a larger workload of the same kind. */
const steps: readonly (readonly [smaller: string, larger: string, FigureName])[] = [
  ["callers-64", "callers-1000", "cpu"],
  ["holds-1000", "holds-10000", "heapPerHold"],
  ["holds-1000", "holds-10000", "cpuOfHolds"],
  ["waiters-1000", "waiters-10000", "heapPerWaiter"],
  ["waiters-1000", "waiters-10000", "cpuOfWaiters"],
];

/** Returns how the costs of dlock grow with the number of callers, holds and waiters. */
export function growthTable(results: readonly ComparisonResult[]): Table {
  const rows = results.flatMap(({ comparison, measurements }) =>
    steps.flatMap(([smaller, larger, figure]) => {
      const [small, large] = [smaller, larger].map((name) => {
        const measured = measurements.find(({ workload, subject }) => workload === name && subject === "dlock");
        return measured?.[figure];
      });
      if (small === undefined || large === undefined) return [];
      const { title, format } = columns[figure];
      return [[comparison, `${smaller} → ${larger}`, title, format(small), format(large), formatRatio(large / small)]];
    }),
  );
  return [["comparison", "workloads", "figure", "smaller", "larger", "ratio"], ...rows];
}
