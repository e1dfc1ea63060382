import { expect, test } from "vitest";
import { type Section, shares, violations } from "../src/history.js";

const section = (side: string, from: number, more: Partial<Section> = {}): Section => ({
  side,
  asked: 0,
  from,
  to: from + 5,
  token: undefined,
  ...more,
});

test.each([
  ["overlap", [section("a", 10, { to: 40 }), section("b", 20)]],
  ["lost update", [section("a", 10, { found: 0 }), section("b", 20, { found: 0 })]],
  ["token", [section("a", 10, { token: 2n }), section("b", 20), section("a", 30, { token: 2n })]],
  ["a dead a", [section("a", 10, { takeoverDeadline: 19 }), section("b", 20)]],
])("the checker finds: %s", (start, history) => {
  expect(violations(history.toReversed())).toEqual([expect.stringMatching(`^${start}`)]);
});

test("a side that enters only after the other one has finished has no share", () => {
  const history = ["a", "a", "b", "b"].map((side, index) => section(side, 10 * index));
  expect(Object.fromEntries(shares(history))).toEqual({ a: 1, b: 0 });
});
