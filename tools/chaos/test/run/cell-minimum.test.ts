import { expect, test } from "vitest";
import { longHoldFractionFor } from "../../src/run/cell-minimum.js";
import { longHoldFractions } from "../../src/workers/plan.js";

test("uses few long holds while sections lag behind faults, and many while they are ahead", () => {
  const minimum = { sections: 2_000, faults: 20 };
  expect(longHoldFractionFor({ sections: 900, faults: 10 }, minimum)).toBe(longHoldFractions.few);
  expect(longHoldFractionFor({ sections: 1_100, faults: 10 }, minimum)).toBe(longHoldFractions.many);
});
