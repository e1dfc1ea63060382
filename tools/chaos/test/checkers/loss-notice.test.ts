import { describe, expect, test } from "vitest";
import { lossNotice } from "../../src/checkers/loss-notice.js";
import { holdEvents, history, runOf } from "../history/history-builder.js";
import { first, second } from "./example-holds.js";

describe("loss-notice", () => {
  const lost = (noticedAt: number | undefined) => [
    ...holdEvents({ ...first, until: 250, ...(noticedAt === undefined ? {} : { lossNoticedAt: noticedAt }) }),
    ...holdEvents(second),
  ];

  test("allows a loss that is noticed before the next grant", () => expect(lossNotice(runOf(lost(299)))).toEqual([]));
  test("reports a loss that is noticed after the next grant", () =>
    expect(lossNotice(runOf(lost(320)))).toHaveLength(1));
  test("reports a loss that is never noticed", () => expect(lossNotice(runOf(lost(undefined)))).toHaveLength(1));

  test("allows a stalled holder to notice right after its stall, but no later", () => {
    const stalled = history([400, "a", { op: "stall", from: 200 }]);
    expect(lossNotice(runOf([...lost(402), ...stalled]))).toEqual([]);
    expect(lossNotice(runOf([...lost(450), ...stalled]))).toHaveLength(1);
  });

  test("does not accept an earlier stall, or that of another process, as an excuse", () => {
    expect(lossNotice(runOf([...lost(402), ...history([400, "c", { op: "stall", from: 200 }])]))).toHaveLength(1);
    expect(lossNotice(runOf([...lost(320), ...history([260, "a", { op: "stall", from: 200 }])]))).toHaveLength(1);
  });

  test("requires a lost permit to be noticed before the limit is exceeded", () => {
    const permit = (hold: string, token: number, until: number, lossNoticedAt?: number) =>
      holdEvents({
        hold,
        token,
        from: token,
        until,
        limit: 2,
        ...(lossNoticedAt === undefined ? {} : { lossNoticedAt }),
      });
    const others = [...permit("b1", 101, 900), ...permit("c1", 300, 900)];
    expect(lossNotice(runOf([...permit("a1", 100, 250, 299), ...others]))).toEqual([]);
    expect(lossNotice(runOf([...permit("a1", 100, 250, 320), ...others]))).toMatchObject([{ holds: ["a1", "c1"] }]);
  });

  test("ignores a holder whose process was killed", () => {
    expect(lossNotice(runOf([...lost(undefined), ...history([280, "a", { op: "end", how: "killed" }])]))).toEqual([]);
  });
});
