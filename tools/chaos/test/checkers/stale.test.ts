import { describe, expect, test } from "vitest";
import { stale, staleWrites } from "../../src/checkers/stale.js";
import { holdEvents, history, runOf } from "../history/history-builder.js";
import { first, second } from "./example-holds.js";

describe("stale writes", () => {
  const holds = [...holdEvents({ ...first, until: 200 }), ...holdEvents(second)];
  const take = (ts: number, hold: string, register: "fenced" | "unfenced") =>
    history([ts, "registers", { op: "take", register, hold, key: "k", token: "7" }]);

  test("include a former holder's write after a later holder's, regardless of their tokens", () => {
    const events = [...holds, ...take(310, "b1", "fenced"), ...take(320, "a1", "fenced")];
    expect(stale(runOf(events))).toMatchObject([{ holds: ["b1", "a1"] }]);
  });

  test("are counted separately for each register", () => {
    const events = [...holds, ...take(310, "b1", "unfenced"), ...take(320, "a1", "unfenced")];
    expect(stale(runOf(events))).toEqual([]);
    expect(staleWrites(runOf(events), "unfenced")).toHaveLength(1);
  });

  test("do not include a write before the later holder's first write", () => {
    const events = [...holds, ...take(310, "a1", "fenced"), ...take(320, "b1", "fenced")];
    expect(stale(runOf(events))).toEqual([]);
  });
});
