import { expect, test } from "vitest";
import { freeKeys } from "../../src/checkers/free-keys.js";
import { fault, history, runOf } from "../history/history-builder.js";

const surge = (failed: number) => [
  ...fault("surge", 2_000, 3_000, 2),
  ...history([2_900, "a", { op: "burst", from: 2_010, calls: 100, failed }]),
];

test("reports a single failed call of a surge", () => {
  expect(freeKeys(runOf(surge(1)))).toMatchObject([{ announced: false }]);
  expect(freeKeys(runOf(surge(0)))).toEqual([]);
});

test("accepts failures only while the backend recovers from another fault", () => {
  expect(freeKeys(runOf([...fault("server-killed", 0, 1_500), ...surge(1)]))).toEqual([]);
  expect(freeKeys(runOf([...fault("server-killed", 0, 500), ...surge(1)]))).toHaveLength(1);
});
