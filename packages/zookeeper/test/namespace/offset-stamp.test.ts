import { describe, expect, test } from "vitest";
import { stampedOffset, stampOf, stampedIncarnation } from "../../src/lock/namespace/offset-stamp.js";

describe("a stamped offset", () => {
  test.each([0n, 1n, 1_798_009_724_312_041n, -5n, -123_456_789n])(
    "contains its incarnation, and is %d or slightly more",
    (least) => {
      for (const start of [0n, 7n, 9_999n, 123_456_789n]) {
        const offset = stampedOffset(least, start);
        expect(stampedIncarnation(offset)).toBe(stampOf(start));
        expect(offset).toBeGreaterThanOrEqual(least);
        expect(offset).toBeLessThan(least + 100_000n);
        expect(stampedOffset(offset, start)).toBe(offset);
      }
    },
  );

  test("a manually written offset has no stamp", () => {
    expect(stampedIncarnation(10n ** 15n)).toBeUndefined();
  });
});
