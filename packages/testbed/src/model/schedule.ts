import * as fc from "fast-check";
import type { ClaimOptions } from "./reference-model.js";

interface ScheduleStep {
  readonly action: "acquire" | "release" | "downgrade";
  readonly claim: number;
}

/** A sequence of steps that a few claims perform on one key. */
export interface Schedule {
  readonly claims: readonly (ClaimOptions & { readonly join: boolean; readonly peer: number })[];
  readonly steps: readonly ScheduleStep[];
}

const claims = 6;

const readersAndWriters = fc.array(
  fc.constantFrom<ClaimOptions>({ mode: "shared", limit: 1 }, { mode: "exclusive", limit: 1 }),
  { minLength: claims, maxLength: claims },
);
const usersOfSemaphore = fc
  .integer({ min: 1, max: 4 })
  .map((limit) => Array<ClaimOptions>(claims).fill({ mode: "exclusive", limit }));

const step: fc.Arbitrary<ScheduleStep> = fc.record({
  // Repeated values act as weights: acquire attempts are the most common step in practice.
  action: fc.constantFrom("acquire", "acquire", "acquire", "release", "release", "downgrade"),
  claim: fc.nat(claims - 1),
});

/** Generates schedules from a seed. They mix readers and writers, and include semaphores if the backend has them. */
export async function schedules(count: number, seed: number, hasSemaphores: boolean): Promise<readonly Schedule[]> {
  const terms = hasSemaphores ? fc.oneof(readersAndWriters, usersOfSemaphore) : readersAndWriters;
  const waits = fc.array(fc.record({ join: fc.boolean(), peer: fc.nat(1) }), { minLength: claims, maxLength: claims });
  const schedule = fc.record({ terms, waits, steps: fc.array(step, { minLength: 10, maxLength: 30 }) });
  const samples = await fc.sample(schedule, { numRuns: count, seed });
  return samples.map((sample) => ({
    claims: sample.terms.map((options, index) => ({
      ...options,
      ...(sample.waits[index] as { join: boolean; peer: number }),
    })),
    steps: sample.steps,
  }));
}
