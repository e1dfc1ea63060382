import { laws, type Harness } from "@dlock/conformance";
import type { Guarantees } from "@dlock/core";
import { expect, test } from "vitest";
import { modelHarness } from "./model/model-harness.js";
import { family } from "./model/model-provider.js";

const { guarantees } = modelHarness({ guarantees: family });
const weaker: readonly Partial<Guarantees>[] = [
  { failover: "none" },
  { alive: "lease" },
  { alive: "session" },
  { order: "none" },
  { waiting: "poll" },
  { modes: ["exclusive"] },
];

test.for(weaker)("%o exempts from no test of exclusion, leases, ownership, tokens, loss or renewal", (other) => {
  const harness: Harness = {
    name: "bare",
    guarantees: { ...guarantees, ...other },
    open: () => Promise.reject(new Error("nobody opens this")),
  };
  const binding = laws(harness).filter(({ id }) => /^(exclusion|leases|ownership|tokens|loss|renewal)\//.test(id));
  expect(binding.length).toBeGreaterThan(30);
  expect(binding.filter(({ skip }) => skip?.startsWith("guarantees"))).toEqual([]);
});

test("the refusal of tickets is tested only on a provider that does not offer them", () => {
  const skipOf = (harness: Harness) => laws(harness).find(({ id }) => id === "tickets/unsupported")!.skip;
  expect(skipOf(modelHarness({ offers: ["transfer"] }))).toBe("provider offers transfer");
  expect(skipOf(modelHarness())).toBeUndefined();
});
