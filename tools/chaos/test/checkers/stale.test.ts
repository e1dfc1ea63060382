import { describe, expect, test } from "vitest";
import { stale, staleWrites } from "../../src/checkers/stale.js";
import type { Event } from "../../src/history/event.js";
import { Registers } from "../../src/workers/registers.js";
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

  const refuse = (ts: number, hold: string) =>
    history([ts, "registers", { op: "refuse", register: "fenced", hold, key: "k", token: "0" }]);

  test("are counted but allowed after a later holder was refused, and forbidden after one was accepted", () => {
    const third = holdEvents({ hold: "c1", token: 0, from: 305, until: 700 });
    const judge = (...writes: readonly (readonly Event[])[]) =>
      stale(runOf([...holds, ...third, ...writes.flat(), ...take(320, "a1", "fenced")]));
    expect(judge(refuse(310, "b1"))).toMatchObject([{ holds: ["b1", "a1"], announced: true }]);
    expect(judge(take(310, "b1", "fenced"))).toMatchObject([{ announced: false }]);
    expect(judge(take(310, "b1", "fenced"), refuse(315, "c1"))).toMatchObject([{ announced: false }]);
  });

  test("do not include a former holder's write that was refused", () => {
    expect(stale(runOf([...holds, ...take(310, "b1", "fenced"), ...refuse(320, "a1")]))).toEqual([]);
  });

  test("are seen in what the register itself records, once tokens have gone back", () => {
    const events: Event[] = [];
    const registers = new Registers((event) => events.push(event));
    for (const [hold, token] of [
      ["a1", "9"],
      ["b1", "2"],
      ["a1", "9"],
    ] as const) {
      registers.write({ register: "fenced", key: "k", hold, token });
    }
    expect(stale(runOf([...holds, ...events]))).toMatchObject([{ holds: ["b1", "a1"], announced: true }]);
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
