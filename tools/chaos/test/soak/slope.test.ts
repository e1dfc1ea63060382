import { Random } from "@dlock/testbed/random";
import { expect, test } from "vitest";
import type { Sample } from "../../src/soak/sample.js";
import { soakProblems } from "../../src/soak/slope.js";

/** Sixty samples that scatter around a level, but for what `change` returns. */
function samples(change: (n: number, sample: Sample) => Partial<Sample> = () => ({})): readonly Sample[] {
  const random = new Random(1);
  return Array.from({ length: 60 }, (_, n) => {
    const [handles, connections, stored] = [30 + random.below(8), 4 + random.below(4), random.below(20)];
    const sample = { seconds: n, sections: n, heap: random.between(9e6, 10e6), handles, connections, stored };
    return { ...sample, ...change(n, sample) };
  });
}

test("noise is no slope, and neither is what fills in the first third", () => {
  expect(soakProblems(samples(), false)).toEqual([]);
  const filling = samples((n) => ({ heap: 1e6 * Math.min(n, 20) }));
  expect(soakProblems(filling, false)).toEqual([]);
});

test("a slope shows through noise", () => {
  const leaking = samples((n, { stored }) => ({ stored: stored + n }));
  expect(soakProblems(leaking, false)).toEqual([expect.stringMatching(/^stored grew by/)]);
});

test("a control fails by each measure in which it does not grow", () => {
  const leaking = samples((n) => ({ heap: 1e5 * n, handles: n, stored: n }));
  expect(soakProblems(leaking, true)).toEqual([expect.stringMatching(/^a leak goes unnoticed: connections/)]);
});

test("a load that has stopped proves nothing", () => {
  const stopped = samples((n) => ({ sections: Math.min(n, 45) }));
  expect(soakProblems(stopped, false)).toEqual([expect.stringMatching(/^no lock was taken/)]);
});
