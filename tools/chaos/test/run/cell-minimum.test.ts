import { expect, test } from "vitest";
import { longHoldsFor } from "../../src/run/cell-minimum.js";
import { longHolds } from "../../src/workers/plan.js";

test("uses few long holds while sections lag behind faults, and many while they are ahead", () => {
  const minimum = { sections: 2_000, faults: 20 };
  expect(longHoldsFor({ sections: 900, faults: 10 }, minimum)).toBe(longHolds.few);
  expect(longHoldsFor({ sections: 1_100, faults: 10 }, minimum)).toBe(longHolds.many);
});
