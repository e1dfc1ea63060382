import { describe, expect, test } from "vitest";
import { lossNotice } from "../../src/checkers/loss-notice.js";
import { overlap } from "../../src/checkers/overlap.js";
import { fault, stay, story, runOf } from "../history/story.js";
import { first, second } from "./example-holds.js";

describe("overlap", () => {
  test("reports two simultaneous writers", () => {
    expect(overlap(runOf([...stay(first), ...stay(second)]))).toMatchObject([
      { holds: ["b1", "a1"], announced: false },
    ]);
  });

  test("ends a hold at its signal, its deadline, the start of its release or the death of its process", () => {
    const ended = [
      stay({ ...first, lossToldAt: 250 }),
      stay({ ...first, until: 299 }),
      stay({ ...first, releaseStarted: 299 }),
      [...stay(first), ...story([299, "a", { op: "end", how: "killed" }])],
    ];
    for (const before of ended) expect(overlap(runOf([...before, ...stay(second)]))).toEqual([]);
  });

  test("allows two readers, but reports a reader and a writer", () => {
    const reader = stay({ ...first, mode: "shared" });
    expect(overlap(runOf([...reader, ...stay({ ...second, mode: "shared" })]))).toEqual([]);
    expect(overlap(runOf([...reader, ...stay(second)]))).toHaveLength(1);
  });

  test("reports one permit too many", () => {
    const permit = (hold: string, from: number) => stay({ hold, token: from, from, until: 900, limit: 3 });
    const three = [...permit("a1", 100), ...permit("b1", 101), ...permit("c1", 102)];
    expect(overlap(runOf(three))).toEqual([]);
    expect(overlap(runOf([...three, ...permit("d1", 103)]))).toHaveLength(1);
  });

  test("marks an overlap as allowed only if the backend may have forgotten the first hold", () => {
    const events = [...stay(first), ...stay(second)];
    const forgetting = ["flushall"];
    expect(overlap(runOf([...events, ...fault("flushall", 250, 260)], { forgetting }))).toMatchObject([
      { announced: true },
    ]);
    expect(overlap(runOf([...events, ...fault("flushall", 20, 30)], { forgetting }))).toMatchObject([
      { announced: false },
    ]);
    expect(overlap(runOf([...events, ...fault("link-cut", 250, 260)], { forgetting }))).toMatchObject([
      { announced: false },
    ]);
  });
});

test("after a cut connection, an overlap is allowed only for the short time that the holder needs to notice", () => {
  const judge = (toldAt: number, alive: "connection" | "lease", cut = "link-cut", stall = 0) => {
    const loser = { hold: "a1", token: 1, from: 100, until: 800, lossToldAt: toldAt };
    const events = [...stay(loser), ...stay(second), ...fault(cut, 280, 290)];
    if (stall > 0) events.push(...story([320 + stall, "a", { op: "stall", from: 320 }]));
    const guarantees = { order: "none", fencing: "always", alive } as const;
    const judged = runOf(events, { guarantees, cutting: ["link-cut"] });
    return [...overlap(judged), ...lossNotice(judged)].map(({ announced }) => announced);
  };
  expect(judge(390, "connection")).toEqual([true, true]);
  expect(judge(410, "connection")).toEqual([false, false]);
  expect(judge(450, "connection", "link-cut", 60)).toEqual([true, true]);
  expect(judge(450, "connection", "link-cut", 40)).toEqual([false, false]);
  expect(judge(390, "lease")).toEqual([false, false]);
  expect(judge(390, "connection", "link-slow")).toEqual([false, false]);
});

test("a fault that closes connections when it is healed excuses no earlier overlap", () => {
  const judge = (healed: number) => {
    const loser = { hold: "a1", token: 1, from: 100, until: 800, lossToldAt: 350 };
    const events = [...stay(loser), ...stay(second), ...fault("replies-dropped", 200, healed)];
    const guarantees = { order: "none", fencing: "always", alive: "connection" } as const;
    return overlap(runOf(events, { guarantees, cuttingLast: ["replies-dropped"] })).map(({ announced }) => announced);
  };
  expect(judge(290)).toEqual([true]);
  expect(judge(600)).toEqual([false]);
});
