import { describe, expect, test } from "vitest";
import { lossNotice } from "../../src/checkers/loss-notice.js";
import { overlap } from "../../src/checkers/overlap.js";
import { fault, history, holdEvents, runOf } from "../history/history-builder.js";
import { first, second } from "./example-holds.js";

describe("overlap", () => {
  test("reports two simultaneous writers", () => {
    expect(overlap(runOf([...holdEvents(first), ...holdEvents(second)]))).toMatchObject([
      { holds: ["b1", "a1"], announced: false },
    ]);
  });

  test("ends a hold at its signal, its deadline, the start of its release or the death of its process", () => {
    const ended = [
      holdEvents({ ...first, lossNoticedAt: 250 }),
      holdEvents({ ...first, until: 299 }),
      holdEvents({ ...first, releaseStartedAt: 299 }),
      [...holdEvents(first), ...history([299, "a", { op: "end", how: "killed" }])],
    ];
    for (const before of ended) expect(overlap(runOf([...before, ...holdEvents(second)]))).toEqual([]);
  });

  test("allows two readers, but reports a reader and a writer", () => {
    const reader = holdEvents({ ...first, mode: "shared" });
    expect(overlap(runOf([...reader, ...holdEvents({ ...second, mode: "shared" })]))).toEqual([]);
    expect(overlap(runOf([...reader, ...holdEvents(second)]))).toHaveLength(1);
  });

  test("reports one permit too many", () => {
    const permit = (hold: string, from: number) => holdEvents({ hold, token: from, from, until: 900, limit: 3 });
    const three = [...permit("a1", 100), ...permit("b1", 101), ...permit("c1", 102)];
    expect(overlap(runOf(three))).toEqual([]);
    expect(overlap(runOf([...three, ...permit("d1", 103)]))).toHaveLength(1);
  });

  test("marks an overlap as allowed only if the backend may have forgotten the first hold", () => {
    const events = [...holdEvents(first), ...holdEvents(second)];
    const forgettingFaults = ["flushall"];
    expect(overlap(runOf([...events, ...fault("flushall", 250, 260)], { forgettingFaults }))).toMatchObject([
      { announced: true },
    ]);
    expect(overlap(runOf([...events, ...fault("flushall", 20, 30)], { forgettingFaults }))).toMatchObject([
      { announced: false },
    ]);
    expect(overlap(runOf([...events, ...fault("link-cut", 250, 260)], { forgettingFaults }))).toMatchObject([
      { announced: false },
    ]);
  });
});

test("after a cut connection, an overlap is allowed only for the short time that the holder needs to notice", () => {
  const judge = (noticedAt: number, alive: "connection" | "lease", cut = "link-cut", stall = 0) => {
    const loser = { hold: "a1", token: 1, from: 100, until: 800, lossNoticedAt: noticedAt };
    const events = [...holdEvents(loser), ...holdEvents(second), ...fault(cut, 280, 290)];
    if (stall > 0) events.push(...history([320 + stall, "a", { op: "stall", from: 320 }]));
    const guarantees = { order: "none", fencing: "always", alive } as const;
    const judged = runOf(events, { guarantees, disconnectingFaults: ["link-cut"] });
    return [...overlap(judged), ...lossNotice(judged)].map(({ announced }) => announced);
  };
  expect(judge(390, "connection")).toEqual([true, true]);
  expect(judge(410, "connection")).toEqual([false, false]);
  expect(judge(450, "connection", "link-cut", 60)).toEqual([true, true]);
  expect(judge(450, "connection", "link-cut", 40)).toEqual([false, false]);
  expect(judge(390, "lease")).toEqual([false, false]);
  expect(judge(390, "connection", "link-slow")).toEqual([false, false]);
});

test.each([
  { grantedAt: 100, announced: true },
  { grantedAt: 200, announced: false },
])("a cut at 50 excuses the overlap of a grant that was read at $grantedAt: $announced", ({ grantedAt, announced }) => {
  const loser = { hold: "a1", token: 1, from: grantedAt, until: 800, lossNoticedAt: 350 };
  const guarantees = { order: "none", fencing: "always", alive: "connection" } as const;
  const events = [...holdEvents(loser), ...holdEvents(second), ...fault("link-cut", 40, 50)];
  expect(overlap(runOf(events, { guarantees, disconnectingFaults: ["link-cut"] }))).toMatchObject([{ announced }]);
});

test.each([
  ["a", false],
  ["b", true],
])("if a cut spares the link of %s, an overlap of a's hold is allowed: %s", (spared, announced) => {
  const loser = { hold: "a1", token: 1, from: 100, until: 800, lossNoticedAt: 350 };
  const cut = fault("link-cut", 280, 290).map((event) => ({ ...event, spared: [spared] }));
  const guarantees = { order: "none", fencing: "always", alive: "connection" } as const;
  const events = [...holdEvents(loser), ...holdEvents(second), ...cut];
  expect(overlap(runOf(events, { guarantees, disconnectingFaults: ["link-cut"] }))).toMatchObject([{ announced }]);
});

test("a fault that closes connections when it is healed excuses no earlier overlap", () => {
  const judge = (healed: number) => {
    const loser = { hold: "a1", token: 1, from: 100, until: 800, lossNoticedAt: 350 };
    const events = [...holdEvents(loser), ...holdEvents(second), ...fault("replies-dropped", 200, healed)];
    const guarantees = { order: "none", fencing: "always", alive: "connection" } as const;
    return overlap(runOf(events, { guarantees, disconnectingOnHealFaults: ["replies-dropped"] })).map(
      ({ announced }) => announced,
    );
  };
  expect(judge(290)).toEqual([true]);
  expect(judge(600)).toEqual([false]);
});

test.each([
  ["shared", 250, 0],
  ["shared", 150, 1],
  ["exclusive", 250, 1],
] as const)("beside a writer that downgrades at 200, a new %s hold at %d gives %d overlaps", (mode, from, count) => {
  const run = runOf([
    ...holdEvents({ hold: "a1", token: 1, from: 100, until: 500 }),
    ...history([200, "a", { op: "downgrade", hold: "a1", key: "k" }]),
    ...holdEvents({ hold: "b1", token: 2, from, until: 600, mode }),
  ]);
  expect(overlap(run)).toHaveLength(count);
});
