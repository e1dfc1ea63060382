import { createLocks, type LockProvider } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { leader, type LockTerm } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { sleep, stall, useVirtualTime } from "../support.js";
import { untilStopped } from "./until-stopped.js";

useVirtualTime();

type Step = (term: LockTerm, provider: LockProvider) => Promise<unknown>;

const fail: Step = () => Promise.reject(new Error("boom"));
const returnEarly: Step = async () => {};
const resign: Step = (term) => term.resign();
const loseLock: Step = async (term, provider) => {
  await provider.forceRelease!("k");
  await untilStopped(term);
  term.throwIfLost();
};
const oversleep: Step = async (term) => {
  stall(11_000);
  term.throwIfLost();
};
const after =
  (ms: number, step: Step): Step =>
  (term, provider) =>
    sleep(ms).then(() => step(term, provider));

/** Runs one step in each term, and resolves with the seconds between each step and the next term. */
async function pausesAfter(steps: readonly Step[]): Promise<number[]> {
  const provider = memoryProvider();
  await using locks = await createLocks(provider, { on: { warning() {} } });
  const stop = new AbortController();
  const pauses: number[] = [];
  let endedAt: number | undefined;
  await leader(locks, "k", { signal: stop.signal }, async (term) => {
    if (endedAt !== undefined) pauses.push(Math.round((performance.now() - endedAt) / 1_000));
    const step = steps[pauses.length];
    if (step === undefined) return stop.abort();
    try {
      await step(term, provider);
    } finally {
      endedAt = performance.now();
    }
  });
  return pauses;
}

test.each<[string, Step]>([
  ["throws", fail],
  ["returns early", returnEarly],
  ["throws after ten seconds", after(10_000, fail)],
])("while a task %s, the pause doubles from retry up to the ttl", async (_, step) => {
  expect(await pausesAfter([step, step, step, step, step])).toEqual([2, 4, 8, 15, 15]);
});

test.each<[string, Step, number[]]>([
  ["fails", fail, [2, 4, 8, 2, 4]],
  ["resigns", resign, [2, 4, 8, 2, 2]],
])("a term that lasts a ttl and then %s resets the pause", async (_, end, pauses) => {
  expect(await pausesAfter([fail, fail, fail, after(15_000, end), fail])).toEqual(pauses);
});

test.each<[string, Step]>([
  ["resign", resign],
  ["a lost lock", loseLock],
  ["a loss that the task notices before its signal", oversleep],
  ["a slow stop after resign", (term) => term.resign().then(() => sleep(20_000))],
])("%s neither lengthens nor resets the pause", async (_, step) => {
  expect(await pausesAfter([fail, fail, step, step, fail])).toEqual([2, 4, 2, 2, 8]);
});
