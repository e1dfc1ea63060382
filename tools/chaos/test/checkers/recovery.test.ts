import { describe, expect, test } from "vitest";
import { recovery } from "../../src/checkers/recovery.js";
import { fault, holdEvents, history, runOf } from "../history/history-builder.js";
import { second } from "./example-holds.js";

describe("recovery", () => {
  const waits = history([
    90,
    "a",
    {
      op: "acquire",
      phase: "invoke",
      hold: "a0",
      key: "k",
      mode: "exclusive",
      limit: 1,
      waitTimeout: 10_000,
      alone: true,
      renews: true,
    },
  ]);

  test("reports a grant that comes too late after a fault", () => {
    const events = [
      ...waits,
      ...fault("server-killed", 50, 100),
      ...holdEvents({ ...second, from: 1_200, until: 1_300 }),
    ];
    expect(recovery(runOf(events))).toMatchObject([{ at: 100 }]);
    expect(recovery(runOf(events, { maxRecoveryMs: 2_000 }))).toEqual([]);
  });

  test("does not count stalls of the machine", () => {
    const late = holdEvents({ ...second, from: 1_500, until: 1_600 });
    const stall = (from: number, to: number) => history([to, "nemesis", { op: "stall", from }]);
    const events = [...waits, ...fault("server-killed", 50, 100), ...late];
    expect(recovery(runOf([...events, ...stall(200, 500), ...stall(1_200, 1_300)]))).toMatchObject([]);
    expect(recovery(runOf([...events, ...stall(0, 300), ...stall(1_450, 2_000)]))).toMatchObject([{ at: 100 }]);
  });

  test("checks a fault only if the next one leaves enough time to recover", () => {
    const next = (begun: number) => fault("server-killed", begun, begun + 100, 2);
    const late = holdEvents({ ...second, from: 9_000, until: 9_100 });
    const events = [...waits, ...fault("server-killed", 50, 100), ...late];
    expect(recovery(runOf([...events, ...next(1_090)]))).toMatchObject([{ at: 1_190 }]);
    expect(recovery(runOf([...events, ...next(1_110)]))).toMatchObject([{ at: 100 }, { at: 1_210 }]);
    const nothing = history(
      [500, "nemesis", { op: "fault", phase: "invoke", id: 2, fault: "holder-killed" }],
      [600, "nemesis", { op: "fault", phase: "fail", id: 2, fault: "holder-killed" }],
    );
    expect(recovery(runOf([...events, ...nothing]))).toMatchObject([{ at: 100 }]);
  });

  test("reports a key that is never granted again", () => {
    const failsAt = (at: number) =>
      history([at, "a", { op: "acquire", phase: "fail", hold: "a0", key: "k", why: "late" }]);
    const events = [...waits, ...fault("server-killed", 50, 100)];
    expect(recovery(runOf([...events, ...failsAt(1_110)]))).toMatchObject([{ at: 100 }]);
    expect(recovery(runOf([...events, ...failsAt(1_090)]))).toEqual([]);
  });
});
