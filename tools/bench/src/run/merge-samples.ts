import type { Figures } from "../report/figures.js";
import type { LoadSample } from "../worker/measuring-window.js";

/** Returns the figures of processes that worked at the same time. `compete`: their callers wanted the same key. */
export function mergeSamples(samples: readonly LoadSample[], compete: boolean): Figures {
  const served = samples.flatMap((sample) => sample.served);
  const waits = Float64Array.from(samples.flatMap((sample) => sample.waits)).sort();
  const pairsOf = (sample: LoadSample) => sample.served.reduce((sum, one) => sum + one, 0);
  const sum = (figure: (sample: LoadSample) => number) => samples.reduce((total, one) => total + figure(one), 0);
  const quantile = (part: number) => waits[Math.floor(waits.length * part)] ?? 0;
  return {
    // Divides by the longest window. Processes that end early leave the lock to the others, so their own windows would give too high a rate.
    rate: (1_000 * sum(pairsOf)) / Math.max(...samples.map(({ span }) => span)),
    cpu: sum(({ cpu }) => cpu) / sum(pairsOf),
    p50: quantile(0.5),
    p99: quantile(0.99),
    ...(compete && {
      least: served.reduce((least, one) => Math.min(least, one)),
      most: served.reduce((most, one) => Math.max(most, one)),
    }),
  };
}
