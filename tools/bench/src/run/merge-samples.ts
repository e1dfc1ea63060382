import { figureNames, type Figures } from "../report/figures.js";
import type { LoadSample } from "../worker/measuring-window.js";

/** Returns the figures of processes that ran in the same window. */
export function mergeSamples(samples: readonly LoadSample[], windowMs: number, isContended: boolean): Figures {
  const served = samples.flatMap((sample) => sample.served);
  const wait = quantilesOf(samples.flatMap((sample) => sample.waits));
  const handOffs = samples.flatMap((sample) => sample.handOffs);
  const allocated = samples.flatMap((sample) => sample.allocated ?? []);
  return {
    rate: (1_000 * sum(served)) / Math.max(...samples.map(({ burstMs = windowMs }) => burstMs)),
    cpu: sum(samples.map(({ cpu }) => cpu)) / sectionsIn(samples),
    ...(allocated.length > 0 && { allocated: sum(allocated) / sectionsIn(samples) }),
    p50: wait(0.5),
    p99: wait(0.99),
    ...(handOffs.length > 0 && { handOff: sum(handOffs) / handOffs.length }),
    ...(isContended && { maxWait: wait(1), minServed: Math.min(...served), maxServed: Math.max(...served) }),
  };
}

/** Returns how much each counter has grown per critical section. */
export function usagePerSection(before: Figures, after: Figures, samples: readonly LoadSample[]): Figures {
  const counters = figureNames.filter((name) => name in after);
  return Object.fromEntries(
    counters.map((name) => [name, ((after[name] ?? 0) - (before[name] ?? 0)) / sectionsIn(samples)]),
  );
}

/** Returns the figures of the pings that were sent during a measurement. */
export function pingFigures(timesMs: readonly number[]): Figures {
  const time = quantilesOf(timesMs);
  return { pingP50: time(0.5), pingP99: time(0.99) };
}

function quantilesOf(values: readonly number[]): (fraction: number) => number {
  const sorted = Float64Array.from(values).sort();
  return (fraction) => sorted[Math.min(Math.floor(sorted.length * fraction), sorted.length - 1)] ?? Number.NaN;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const sectionsIn = (samples: readonly LoadSample[]): number => sum(samples.map(({ total }) => total));
