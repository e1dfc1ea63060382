import { expect, test } from "vitest";
import { endings } from "../../src/checkers/endings.js";
import { story, runOf } from "../history/story.js";

test("a process that crashed, or did not end by itself, is a violation; one that was killed is none", () => {
  const events = story(
    [1, "a", { op: "end", how: "crashed", why: "1" }],
    [2, "b", { op: "end", how: "stuck" }],
    [2, "d", { op: "end", how: "heard", why: "1 listeners to a signal" }],
    [3, "c", { op: "end", how: "killed" }],
  );
  expect(endings(runOf(events))).toHaveLength(3);
});
