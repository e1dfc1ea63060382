import { describe, expect, test } from "vitest";
import { repeatedTicks, skippedTicks } from "../../src/checkers/ticks.js";
import { fault, history, type Line, runOf } from "../history/history-builder.js";

const periodMs = 1_200;

function once(proc: string, tick: number, outcome: "ok" | "skipped" | "info", lateMs = 0) {
  const at = tick * periodMs + lateMs;
  const phases = outcome === "ok" ? (["invoke", "run", "ok"] as const) : (["invoke", outcome] as const);
  return phases.flatMap((phase, step) => history([at + step, proc, { op: "tick", key: "job", tick, phase }]));
}

test("one run per tick passes both checkers", () => {
  const run = runOf([once("a", 1, "ok"), once("b", 1, "skipped"), once("a", 2, "skipped"), once("b", 2, "ok")].flat());
  expect([...repeatedTicks(run), ...skippedTicks(run)]).toEqual([]);
});

describe("repeated-tick", () => {
  const twice = [...once("a", 1, "ok"), ...once("b", 1, "ok", 500), ...fault("outage", 1_300, 1_400)];

  test("reports a second run on a lease, even after an outage", () => {
    expect(repeatedTicks(runOf(twice))).toMatchObject([{ announced: false }]);
  });

  test("without leases, allows it only if one of the two workers has lost its lock", () => {
    const guarantees = { order: "none", fencing: "always", alive: "connection" } as const;
    const judge = (...lines: readonly Line[]) => repeatedTicks(runOf([...twice, ...history(...lines)], { guarantees }));
    expect(judge([1_350, "a", { op: "tick", key: "job", tick: 1, phase: "lost" }])).toMatchObject([
      { announced: true },
    ]);
    expect(judge([1_350, "a", { op: "end", how: "killed" }])).toMatchObject([{ announced: true }]);
    expect(judge([1_350, "c", { op: "end", how: "killed" }])).toMatchObject([{ announced: false }]);
    expect(judge([1_350, "a", { op: "end", how: "left" }])).toMatchObject([{ announced: false }]);
  });

  test("allows it after data loss", () => {
    expect(repeatedTicks(runOf(twice, { forgettingFaults: ["outage"] }))).toMatchObject([{ announced: true }]);
  });
});

describe("skipped-tick", () => {
  const skipped = [...once("a", 2, "skipped"), ...once("b", 2, "skipped")];

  test("reports a tick that all processes skipped, even during a fault", () => {
    const run = runOf([...once("a", 1, "ok"), ...skipped, ...fault("outage", 2_000, 3_000)]);
    expect(skippedTicks(run)).toMatchObject([{ announced: false }]);
  });

  test("reports it although the next tick's run explains why the last process skipped it", () => {
    const run = runOf([...skipped, ...once("a", 3, "ok"), ...once("c", 2, "skipped", periodMs + 10)]);
    expect(skippedTicks(run)).toMatchObject([{ announced: false }]);
  });

  test("accepts it if one process got an error", () => {
    expect(skippedTicks(runOf([...skipped, ...once("c", 2, "info")]))).toEqual([]);
  });

  test("accepts it while a late run of the previous tick keeps the lock", () => {
    expect(skippedTicks(runOf([...once("a", 1, "ok", 200), ...skipped]))).toEqual([]);
  });
});
