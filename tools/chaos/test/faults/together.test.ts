import { Random } from "@dlock/testbed/random";
import { expect, test } from "vitest";
import type { Fault, FaultContext } from "../../src/faults/fault.js";
import { together, twoAtOnce } from "../../src/faults/together.js";

const context = { random: new Random(1) } as FaultContext;

function loggingFault(name: string, log: string[], heals?: unknown): Fault {
  return {
    name,
    async inject() {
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
  const both = together(loggingFault("a", log), loggingFault("b", log));
  const heal = await both.inject(context);
  expect([both.name, heal?.variant]).toEqual(["a+b", "a+b"]);
  expect(await heal?.()).not.toBe(false);
  expect(log).toEqual(["a strikes", "b strikes", "b heals", "a heals"]);
});

test("a pair has no effect if either fault has none", async () => {
  const pairs: readonly (readonly [Fault, Fault])[] = [
    [loggingFault("a", [], false), loggingFault("b", [])],
    [loggingFault("a", []), loggingFault("b", [], false)],
    [loggingFault("a", []), { ...loggingFault("b", []), inject: async () => undefined }],
  ];
  for (const pair of pairs) expect(await (await together(...pair).inject(context))?.()).toBe(false);
});

test("if healing one fault fails, the other is still healed, and only once", async () => {
  const log: string[] = [];
  let failures = 0;
  const stubborn: Fault = {
    name: "b",
    inject: async () => async () => {
      if (failures++ === 0) throw new Error("not yet");
      log.push("b heals");
    },
  };
  const heal = await together(loggingFault("a", log), stubborn).inject(context);
  await expect(heal?.()).rejects.toThrow("not yet");
  await heal?.();
  expect(log).toEqual(["a strikes", "a heals", "b heals"]);
});

test("heals the first fault if injecting the second fails", async () => {
  const log: string[] = [];
  const failing: Fault = { name: "b", inject: () => Promise.reject(new Error("no effect")) };
  await expect(together(loggingFault("a", log), failing).inject(context)).rejects.toThrow("no effect");
  expect(log).toEqual(["a strikes", "a heals"]);
});

test("random pairs leave out server faults that excuse violations", async () => {
  const log: string[] = [];
  const [pair] = twoAtOnce(
    [loggingFault("a", log)],
    [{ ...loggingFault("b", log), mayForgetHolds: true }, loggingFault("c", log)],
  );
  for (let n = 0; n < 9; n++) await pair?.inject(context);
  expect(new Set(log)).toEqual(new Set(["a strikes", "c strikes"]));
  expect(twoAtOnce([loggingFault("a", log)], [{ ...loggingFault("b", log), mayForgetHolds: true }])).toEqual([]);
});
