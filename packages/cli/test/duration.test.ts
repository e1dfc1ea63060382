import { expect, test } from "vitest";
import { formatDuration, parseDuration } from "../src/terminal/duration.js";

test.each([
  ["500ms", 500],
  ["30", 30_000],
  [".5s", 500],
  ["5m", 300_000],
  ["1.5h", 5_400_000],
  [" 30 ", 30_000],
  ["5 min", 300_000],
  ["1h30m", 5_400_000],
  ["PT30S", 30_000],
  ["1d", 86_400_000],
])("%s is %i ms", (text, ms) => {
  expect(parseDuration(text)).toBe(ms);
});

test.each(["", "h", "-1s", "1M", "P1M", "1h30", "2w"])("%j is rejected with examples of valid durations", (text) => {
  expect(() => parseDuration(text)).toThrow("such as 500ms");
});

test.each([
  [-1, "0ms"],
  [1_999, "1999ms"],
  [2_000, "2s"],
  [7_199_999, "119m"],
  [7_200_000, "2h"],
  [172_800_000, "2d"],
])("%i ms is shown as %s", (ms, text) => {
  expect(formatDuration(ms)).toBe(text);
});
