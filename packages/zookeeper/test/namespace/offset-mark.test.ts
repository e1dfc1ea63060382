import { describe, expect, test } from "vitest";
import { markedOffset, markOf, markedIncarnation } from "../../src/lock/namespace/offset-mark.js";

describe("a marked offset", () => {
  test.each([0n, 1n, 1_798_009_724_312_041n, -5n, -123_456_789n])(
    "contains its incarnation, and is %d or slightly more",
    (least) => {
      for (const start of [0n, 7n, 9_999n, 123_456_789n]) {
        const offset = markedOffset(least, start);
        expect(markedIncarnation(offset)).toBe(markOf(start));
        expect(offset).toBeGreaterThanOrEqual(least);
        expect(offset).toBeLessThan(least + 100_000n);
        expect(markedOffset(offset, start)).toBe(offset);
      }
    },
  );

  test("a manually written offset has no mark", () => {
    expect(markedIncarnation(10n ** 15n)).toBeUndefined();
  });
});
