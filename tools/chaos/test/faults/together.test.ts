import { Random } from "@dlock/testbed/random";
import { expect, test } from "vitest";
import type { Fault, Scene } from "../../src/faults/fault.js";
import { together, twoAtOnce } from "../../src/faults/together.js";

const scene = { random: new Random(1) } as Scene;

function noting(name: string, log: string[], heals?: unknown): Fault {
  return {
    name,
    async strike() {
      log.push(`${name} strikes`);
      return async () => {
        log.push(`${name} heals`);
        return heals;
      };
    },
  };
}

test("injects both faults, and heals them in reverse order", async () => {
  const log: string[] = [];
  const both = together(noting("a", log), noting("b", log));
  const heal = await both.strike(scene);
  expect([both.name, heal?.what]).toEqual(["a+b", "a+b"]);
  expect(await heal?.()).not.toBe(false);
  expect(log).toEqual(["a strikes", "b strikes", "b heals", "a heals"]);
});

test("a pair has no effect if either fault has none", async () => {
  const pairs: readonly (readonly [Fault, Fault])[] = [
    [noting("a", [], false), noting("b", [])],
    [noting("a", []), noting("b", [], false)],
    [noting("a", []), { ...noting("b", []), strike: async () => undefined }],
  ];
  for (const pair of pairs) expect(await (await together(...pair).strike(scene))?.()).toBe(false);
});

test("if healing one fault fails, the other is still healed, and only once", async () => {
  const log: string[] = [];
  let failures = 0;
  const stubborn: Fault = {
    name: "b",
    strike: async () => async () => {
      if (failures++ === 0) throw new Error("not yet");
      log.push("b heals");
    },
  };
  const heal = await together(noting("a", log), stubborn).strike(scene);
  await expect(heal?.()).rejects.toThrow("not yet");
  await heal?.();
  expect(log).toEqual(["a strikes", "a heals", "b heals"]);
});

test("heals the first fault if injecting the second fails", async () => {
  const log: string[] = [];
  const failing: Fault = { name: "b", strike: () => Promise.reject(new Error("no effect")) };
  await expect(together(noting("a", log), failing).strike(scene)).rejects.toThrow("no effect");
  expect(log).toEqual(["a strikes", "a heals"]);
});

test("random pairs leave out server faults that excuse violations", async () => {
  const log: string[] = [];
  const [pair] = twoAtOnce([noting("a", log)], [{ ...noting("b", log), forgets: true }, noting("c", log)]);
  for (let n = 0; n < 9; n++) await pair?.strike(scene);
  expect(new Set(log)).toEqual(new Set(["a strikes", "c strikes"]));
  expect(twoAtOnce([noting("a", log)], [{ ...noting("b", log), forgets: true }])).toEqual([]);
});
