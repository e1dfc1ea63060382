import { expect, test } from "vitest";
import { endings } from "../../src/checkers/endings.js";
import { history, runOf } from "../history/history-builder.js";

test("reports workers that crashed, hung or leaked listeners, but not killed ones", () => {
  const events = history(
    [1, "a", { op: "end", how: "crashed", why: "1" }],
    [2, "b", { op: "end", how: "stuck" }],
    [2, "d", { op: "end", how: "heard", why: "1 listeners to a signal" }],
    [3, "c", { op: "end", how: "killed" }],
  );
  expect(endings(runOf(events))).toHaveLength(3);
});
