import { type Measure, measures, type Sample, sampleCount } from "./sample.js";

/** How much a measure grew, according to a linear regression of its samples. */
export interface Slope {
  readonly growth: number;
  /** The largest growth that counts as noise: three standard deviations of the residuals, and at least `minNoise`. */
  readonly noise: number;
}

/** Code compilation and pool growth can also happen late, in single steps that the residuals do not reflect. */
const minNoise: Readonly<Record<Measure, number>> = { heap: 1_000_000, handles: 4, connections: 4, stored: 4 };

/** Drops the first third of the samples, during which caches and pools fill up. */
export function afterWarmUp(samples: readonly Sample[]): readonly Sample[] {
  return samples.slice(Math.floor(samples.length / 3));
}

/** Fits a line by least squares. */
export function slopeOf(samples: readonly Sample[], measure: Measure): Slope {
  const mean = (of: (sample: Sample) => number): number =>
    samples.reduce((sum, sample) => sum + of(sample), 0) / samples.length;
  const [middle, level] = [mean(({ seconds }) => seconds), mean((sample) => sample[measure])];
  const x = ({ seconds }: Sample): number => seconds - middle;
  const y = (sample: Sample): number => sample[measure] - level;
  const perSecond = mean((sample) => x(sample) * y(sample)) / mean((sample) => x(sample) ** 2);
  const deviation = Math.sqrt(mean((sample) => (y(sample) - perSecond * x(sample)) ** 2));
  const span = (samples.at(-1)?.seconds ?? 0) - (samples[0]?.seconds ?? 0);
  return { growth: Math.round(perSecond * span), noise: Math.round(Math.max(3 * deviation, minNoise[measure])) };
}

/** A lower or higher level must last for this many samples, so that a single outlier is no jump. */
const minLevelSamples = 3;

/**
 * Returns the largest amount by which all samples from some point on exceed all earlier ones. The regression misses
 * such a jump near either end, because the jump raises the residuals as much as the slope.
 */
function largestJump(values: readonly number[]): number {
  const splits = [...values.keys()].slice(minLevelSamples, 1 - minLevelSamples);
  return Math.max(0, ...splits.map((at) => Math.min(...values.slice(at)) - Math.max(...values.slice(0, at))));
}

/** Returns the reasons why a soak test failed. A control run must grow in every measure, and any other run in none. */
export function soakProblems(all: readonly Sample[], isControl: boolean): readonly string[] {
  if (all.length < 0.9 * sampleCount) return [`only ${all.length} of ${sampleCount} samples`];
  const samples = afterWarmUp(all);
  const lastFew = samples.slice(-10).map(({ sections }) => sections);
  // An idle process cannot leak, so it would pass without proving anything.
  if (lastFew[0] === lastFew.at(-1)) return ["no lock was acquired during the last ten samples"];
  const jump = largestJump(samples.map(({ heap }) => heap));
  return measures.flatMap((measure) => {
    const { growth, noise } = slopeOf(samples, measure);
    const hasGrown = growth > noise;
    if (measure === "heap" && !isControl && !hasGrown && jump > minNoise.heap) {
      return [`heap jumped by ${Math.round(jump)}`];
    }
    if (hasGrown === isControl) return [];
    return [
      `${isControl ? "the deliberate leak was not detected: " : ""}${measure} grew by ${growth}, with a noise limit of ${noise}`,
    ];
  });
}
