import { describe, expect, test } from "vitest";
import { checkers } from "../../src/checkers/all-checkers.js";
import { holdEvents, runOf } from "../history/history-builder.js";
import { first, second } from "./example-holds.js";

describe("a correct history", () => {
  const orderly = [
    ...holdEvents({ ...first, releaseStartedAt: 200 }),
    ...holdEvents({ ...second, releaseStartedAt: 400 }),
  ];
  test.each(checkers)("passes checker %#", (check) => expect(check(runOf(orderly))).toEqual([]));
});
