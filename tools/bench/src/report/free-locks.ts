import type { ComparisonResult } from "./results.js";
import { titleOf } from "./titles.js";

/** The rate of dlock as a part of that of the bare driver, for free locks. */
export interface FreeLocks {
  readonly title: string;
  readonly inFlight: number;
  readonly rate: number;
}

/** Returns the ratios with one lock in flight, and with the most that were measured. */
export function freeLocksOf({ comparison, measurements }: ComparisonResult): readonly FreeLocks[] {
  const inFlightOf = (workload: string) => Number(/^uncontended-(\d+)$/.exec(workload)?.[1] ?? 0);
  const free = measurements
    .filter(({ workload }) => inFlightOf(workload) > 0)
    .toSorted((one, other) => inFlightOf(one.workload) - inFlightOf(other.workload));
  return [...new Set([free[0]?.workload, free.at(-1)?.workload])].flatMap((name) => {
    const [base, ...others] = free.filter(({ workload }) => workload === name);
    if (base?.kind !== "bare" || !others.some(({ subject }) => subject === "dlock")) return [];
    const rate = base.dlockRateRatio;
    return rate === undefined ? [] : [{ title: titleOf(comparison), inFlight: inFlightOf(base.workload), rate }];
  });
}
