import type { ComparisonResult } from "./results.js";
import { titleOf } from "./titles.js";

/** dlock's uncontended throughput on loopback, relative to the bare driver. */
export interface BareRatio {
  readonly title: string;
  readonly inFlight: number;
  readonly ratio: number;
}

/** Returns the ratios for the lowest and the highest concurrency that were measured. */
export function bareRatiosOf({ comparison, measurements }: ComparisonResult): readonly BareRatio[] {
  const ratios = measurements
    .flatMap(({ workload, kind, dlockRateRatio: ratio }) => {
      const inFlight = Number(/^uncontended-(\d+)$/.exec(workload)?.[1] ?? 0);
      const isRelevant = inFlight > 0 && kind === "bare" && ratio !== undefined;
      return isRelevant ? [{ title: titleOf(comparison), inFlight, ratio }] : [];
    })
    .toSorted((a, b) => a.inFlight - b.inFlight);
  return ratios.filter((_, index) => index === 0 || index === ratios.length - 1);
}
