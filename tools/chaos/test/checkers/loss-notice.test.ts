import { describe, expect, test } from "vitest";
import { lossNotice } from "../../src/checkers/loss-notice.js";
import { stay, story, runOf } from "../history/story.js";
import { first, second } from "./example-holds.js";

describe("a loss", () => {
  const lost = (toldAt: number | undefined) => [
    ...stay({ ...first, until: 250, ...(toldAt === undefined ? {} : { lossToldAt: toldAt }) }),
    ...stay(second),
  ];

  test("is noticed in time before the next grant", () => expect(lossNotice(runOf(lost(299)))).toEqual([]));
  test("is noticed late after it", () => expect(lossNotice(runOf(lost(320)))).toHaveLength(1));
  test("is never noticed", () => expect(lossNotice(runOf(lost(undefined)))).toHaveLength(1));

  test("may be noticed right after a stall that covers the grant, and no later", () => {
    const stalled = story([400, "a", { op: "stall", from: 200 }]);
    expect(lossNotice(runOf([...lost(402), ...stalled]))).toEqual([]);
    expect(lossNotice(runOf([...lost(450), ...stalled]))).toHaveLength(1);
  });

  test("is not excused by the stall of another process, or by an earlier one", () => {
    expect(lossNotice(runOf([...lost(402), ...story([400, "c", { op: "stall", from: 200 }])]))).toHaveLength(1);
    expect(lossNotice(runOf([...lost(320), ...story([260, "a", { op: "stall", from: 200 }])]))).toHaveLength(1);
  });

  test("of a permit is noticed before there would be one too many", () => {
    const permit = (hold: string, token: number, until: number, lossToldAt?: number) =>
      stay({ hold, token, from: token, until, limit: 2, ...(lossToldAt === undefined ? {} : { lossToldAt }) });
    const others = [...permit("b1", 101, 900), ...permit("c1", 300, 900)];
    expect(lossNotice(runOf([...permit("a1", 100, 250, 299), ...others]))).toEqual([]);
    expect(lossNotice(runOf([...permit("a1", 100, 250, 320), ...others]))).toMatchObject([{ holds: ["a1", "c1"] }]);
  });

  test("is nobody's when its process was killed", () => {
    expect(lossNotice(runOf([...lost(undefined), ...story([280, "a", { op: "end", how: "killed" }])]))).toEqual([]);
  });
});
