import { describe, expect, test } from "vitest";
import { needless } from "../../src/checkers/needless.js";
import { fault, holdEvents, history, runOf } from "../history/history-builder.js";

describe("needless", () => {
  const lost = { hold: "a1", token: 1, from: 5_000, until: 5_300, lossNoticedAt: 5_396 };
  const poll = (sentAt: number, ts: number) => history([ts, "monitor", { op: "look", asked: sentAt }]);
  const polled = poll(5_200, 5_210);
  const judge = (events: ReturnType<typeof history>, conditions: Parameters<typeof runOf>[1] = {}) =>
    needless(runOf(events, { holdKeepingFaults: ["answers-slow"], ...conditions }));

  test("reports an automatically renewed hold that was lost without a fault", () => {
    expect(judge([...holdEvents(lost), ...polled])).toMatchObject([{ holds: ["a1"], announced: false }]);
    expect(judge([...holdEvents({ ...lost, renews: false }), ...polled])).toEqual([]);
  });

  test("reports a hold that was lost before its first use", () => {
    const conditions = { key: "k", mode: "exclusive", limit: 1, alone: true, renews: true, waitTimeout: 0 } as const;
    const unused = history(
      [5_000, "a", { op: "acquire", phase: "invoke", hold: "a1", ...conditions }],
      [5_394, "a", { op: "acquire", phase: "ok", hold: "a1", key: "k", token: "1" }],
      [5_396, "a", { op: "lost", by: "step", hold: "a1", key: "k" }],
    );
    expect(judge([...unused, ...polled])).toHaveLength(1);
  });

  test("ignores a loss shortly after a fault, unless that fault must keep holds", () => {
    const events = [...holdEvents(lost), ...polled];
    expect(judge([...events, ...fault("link-frozen", 5_100, 5_200)])).toEqual([]);
    expect(judge([...events, ...fault("link-frozen", 3_900, 4_000)])).toEqual([]);
    expect(judge([...events, ...fault("link-frozen", 3_800, 3_900)])).toHaveLength(1);
    expect(judge([...events, ...fault("answers-slow", 4_900, 5_500)])).toHaveLength(1);
    expect(judge([...events, ...fault("answers-slow", 4_900, 5_500), ...fault("x", 5_300, 5_310, 2)])).toEqual([]);
  });

  test("ignores a loss after a stall of more than a tenth of the ttl, or without a recent poll of the server", () => {
    const stall = (proc: string, ms: number) => history([5_300 + ms, proc, { op: "stall", from: 5_300 }]);
    const events = holdEvents(lost);
    for (const proc of ["a", "nemesis"]) {
      expect(judge([...events, ...polled, ...stall(proc, 20)])).toHaveLength(1);
      expect(judge([...events, ...polled, ...stall(proc, 40)])).toEqual([]);
    }
    expect(judge([...events, ...polled, ...stall("b", 40)])).toHaveLength(1);
    expect(judge([...events, ...poll(5_200, 5_241)])).toEqual([]);
    expect(judge(events)).toEqual([]);
    expect(judge([...events, ...poll(4_500, 4_510)])).toEqual([]);
  });

  test("ignores backends whose locks end with their session", () => {
    const guarantees = { order: "none", fencing: "always", alive: "session" } as const;
    expect(judge([...holdEvents(lost), ...polled], { guarantees })).toEqual([]);
  });
});
