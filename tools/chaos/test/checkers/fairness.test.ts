import { describe, expect, test } from "vitest";
import { fairness } from "../../src/checkers/fairness.js";
import { fault, holdEvents, history, runOf } from "../history/history-builder.js";
import { second, attemptStart } from "./example-holds.js";

describe("fairness", () => {
  /** An earlier attempt that waited, so that the process is already subscribed. */
  const listener = [
    ...holdEvents({ hold: "a0", token: 1, from: -1_000, until: -900, releaseStartedAt: -950 }),
    ...history([-1_001, "a", { op: "wait", hold: "a0", key: "k" }]),
  ];
  const first = history(
    attemptStart(100, 10_000),
    [110, "a", { op: "wait", hold: "a1", key: "k" }],
    [900, "a", { op: "acquire", phase: "ok", hold: "a1", key: "k", token: "9" }],
  );
  const waiter = [...listener, ...first];
  const overtaking = [...waiter, ...holdEvents({ ...second, releaseStartedAt: 400 })];

  const timedOutWaiter = (waitTimeout: number) =>
    history(
      attemptStart(100, waitTimeout),
      [110, "a", { op: "wait", hold: "a1", key: "k" }],
      [900, "a", { op: "acquire", phase: "fail", hold: "a1", key: "k", why: "late" }],
    );

  test("reports a later attempt that got the lock first", () => expect(fairness(runOf(overtaking))).toHaveLength(1));

  test("ignores unordered backends, and attempts shortly after a fault", () => {
    const guarantees = { order: "none", fencing: "always", alive: "lease" } as const;
    expect(fairness(runOf(overtaking, { guarantees }))).toEqual([]);
    expect(fairness(runOf([...overtaking, ...fault("link-cut", 50, 60)]))).toEqual([]);
  });

  test("ignores a waiter after its timeout, even if it notices the timeout late", () => {
    const next = holdEvents({ ...second, from: 320, releaseStartedAt: 400 });
    expect(fairness(runOf([...listener, ...timedOutWaiter(300), ...next]))).toHaveLength(1);
    expect(fairness(runOf([...listener, ...timedOutWaiter(200), ...next]))).toEqual([]);
  });

  test("ignores a waiter until its process has had time to subscribe", () => {
    const next = holdEvents({ ...second, from: 320, releaseStartedAt: 400 });
    const conditions = { maxSubscribeMs: 1_000 };
    expect(fairness(runOf([...timedOutWaiter(300), ...next], conditions))).toEqual([]);
    expect(fairness(runOf([...first, ...next], conditions))).toEqual([]);
    expect(fairness(runOf([...waiter, ...next], conditions))).toHaveLength(1);
  });

  test("checks the first waiter of a process if the backend needs no subscription", () => {
    const next = holdEvents({ ...second, from: 320, releaseStartedAt: 400 });
    expect(fairness(runOf([...first, ...next]))).toHaveLength(1);
  });

  test("allows an earlier attempt to get the lock first", () => {
    expect(fairness(runOf([...waiter, ...holdEvents({ ...second, from: 109, releaseStartedAt: 400 })]))).toEqual([]);
  });

  test("allows a few extra holds for a process that uses hand-offs", () => {
    const later = (count: number) =>
      Array.from({ length: count }, (_, n) => {
        const from = 200 + 50 * n;
        return holdEvents({ hold: `b${n}`, token: n + 1, from, until: from + 40, releaseStartedAt: from + 20 });
      }).flat();
    expect(fairness(runOf([...waiter, ...later(4)], { localHandoffs: 1 }))).toEqual([]);
    expect(fairness(runOf([...waiter, ...later(5)], { localHandoffs: 1 }))).toHaveLength(1);
  });
});
