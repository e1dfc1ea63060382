import { Random } from "@dlock/testbed/random";
import { expect, test } from "vitest";
import type { Sample } from "../../src/soak/sample.js";
import { soakProblems } from "../../src/soak/slope.js";

/** Returns sixty samples that scatter around a constant level, with the overrides that `change` returns. */
function samples(change: (n: number, sample: Sample) => Partial<Sample> = () => ({})): readonly Sample[] {
  const random = new Random(1);
  return Array.from({ length: 60 }, (_, n) => {
    const [handles, connections, stored] = [30 + random.below(8), 4 + random.below(4), random.below(20)];
    const sample = { seconds: n, sections: n, heap: random.between(9e6, 10e6), handles, connections, stored };
    return { ...sample, ...change(n, sample) };
  });
}

test("neither noise nor growth during the warm-up counts as a leak", () => {
  expect(soakProblems(samples(), false)).toEqual([]);
  const filling = samples((n) => ({ heap: 1e6 * Math.min(n, 20) }));
  expect(soakProblems(filling, false)).toEqual([]);
});

test("detects steady growth despite noise", () => {
  const leaking = samples((n, { stored }) => ({ stored: stored + n }));
  expect(soakProblems(leaking, false)).toEqual([expect.stringMatching(/^stored grew by/)]);
});

test.each([23, 25, 40, 54, 57])("detects a jump of the heap at sample %i", (at) => {
  const jumping = samples((n, { heap }) => ({ heap: n < at ? heap : heap + 5e8 }));
  expect(soakProblems(jumping, false)).toEqual([expect.stringMatching(/^heap (?:jumped|grew) by/)]);
});

test("a peak of the heap that ends is no jump", () => {
  const peak = samples((n, { heap }) => ({ heap: n === 50 ? heap + 5e8 : heap }));
  expect(soakProblems(peak, false)).toEqual([]);
});

test("a control fails for each measure that does not grow", () => {
  const leaking = samples((n) => ({ heap: 1e5 * n, handles: n, stored: n }));
  expect(soakProblems(leaking, true)).toEqual([
    expect.stringMatching(/^the deliberate leak was not detected: connections/),
  ]);
});

test("fails if the load has stopped", () => {
  const stopped = samples((n) => ({ sections: Math.min(n, 45) }));
  expect(soakProblems(stopped, false)).toEqual([expect.stringMatching(/^no lock was acquired/)]);
});
