import { describe, expect, test } from "vitest";
import { checkers } from "../../src/checkers/all-checkers.js";
import { stay, runOf } from "../history/story.js";
import { first, second } from "./example-holds.js";

describe("a correct history", () => {
  const orderly = [...stay({ ...first, releaseStarted: 200 }), ...stay({ ...second, releaseStarted: 400 })];
  test.each(checkers)("passes checker %#", (check) => expect(check(runOf(orderly))).toEqual([]));
});
