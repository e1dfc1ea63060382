import { type Measure, measures, type Sample, sampleCount } from "./sample.js";

/** How much a measure grew along the straight line that fits its samples best. */
export interface Slope {
  readonly growth: number;
  /** The growth that is still noise: three standard deviations of the samples from the line, or the least noise of the measure. */
  readonly noise: number;
}

/** Code is compiled and pools fill late too, in steps that no line shows as noise. */
const leastNoise: Readonly<Record<Measure, number>> = { heap: 1_000_000, handles: 4, connections: 4, stored: 4 };

/** Returns the samples that are judged. In the first third, caches and pools fill. */
export function warm(samples: readonly Sample[]): readonly Sample[] {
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
  return { growth: Math.round(perSecond * span), noise: Math.round(Math.max(3 * deviation, leastNoise[measure])) };
}

/** Returns what is wrong with a soak. A control has to grow in every measure, and all others in none. */
export function soakProblems(all: readonly Sample[], isControl: boolean): readonly string[] {
  if (all.length < 0.9 * sampleCount) return [`only ${all.length} of ${sampleCount} samples`];
  const samples = warm(all);
  const lastFew = samples.slice(-10).map(({ sections }) => sections);
  // A process that does nothing leaks nothing.
  if (lastFew[0] === lastFew.at(-1)) return ["no lock was taken during the last ten samples"];
  return measures.flatMap((measure) => {
    const { growth, noise } = slopeOf(samples, measure);
    if (growth > noise === isControl) return [];
    return [`${isControl ? "a leak goes unnoticed: " : ""}${measure} grew by ${growth}, and noise is ${noise}`];
  });
}
