import { expect, test } from "vitest";
import { ghosts } from "../../src/checkers/ghosts.js";
import { fault, holdEvents, history, runOf } from "../history/history-builder.js";
import { attemptStart, first } from "./example-holds.js";

test("reports a hold that is listed long after its process was killed, but not within its ttl", () => {
  const seen = (sentAt: number) => history([sentAt, "monitor", { op: "seen", hold: "a1", key: "k", asked: sentAt }]);
  const events = [...holdEvents(first), ...history([300, "a", { op: "end", how: "killed" }])];
  expect(ghosts(runOf([...events, ...seen(1_600)]))).toEqual([]);
  expect(ghosts(runOf([...events, ...seen(1_800)]))).toHaveLength(1);
  expect(ghosts(runOf([...holdEvents({ ...first, releaseStartedAt: 200 }), ...seen(1_800)]))).toEqual([]);
  // A request in flight may have queued the attempt. It is then granted late, but lasts no longer than other holds.
  expect(ghosts(runOf([...events, ...seen(1_600), ...seen(2_100)]))).toEqual([]);
  expect(ghosts(runOf([...events, ...seen(1_600), ...seen(2_300)]))).toHaveLength(1);
});

test("treats an attempt whose process was killed before the reply as a waiter, which gets one ttl when its turn comes", () => {
  const seen = (sentAt: number) => history([sentAt, "monitor", { op: "seen", hold: "a1", key: "k", asked: sentAt }]);
  const killed = history([300, "a", { op: "end", how: "killed" }]);
  const unanswered = [...holdEvents(first).slice(0, 1), ...killed, ...seen(5_000)];
  expect(ghosts(runOf(unanswered))).toEqual([]);
  expect(ghosts(runOf([...unanswered, ...seen(5_700)]))).toHaveLength(1);
  expect(ghosts(runOf([...holdEvents(first), ...killed, ...seen(5_000)]))).toHaveLength(1);
  expect(ghosts(runOf([...history(attemptStart(98, 0)), ...killed, ...seen(5_000)]))).toHaveLength(1);
});

test("allows extra time while sessions cannot expire because there is no leader", () => {
  const seen = history([3_000, "monitor", { op: "seen", hold: "a1", key: "k", asked: 3_000 }]);
  const events = [...holdEvents(first), ...history([300, "a", { op: "end", how: "killed" }]), ...seen];
  const judge = (healed: number) =>
    ghosts(runOf([...events, ...fault("leader-killed", 1_000, healed)], { sessionPausingFaults: ["leader-killed"] }));
  expect(judge(1_700)).toEqual([]);
  expect(judge(1_500)).toHaveLength(1);
});

test("allows extra time while a live process cannot reach the backend", () => {
  const seen = history([3_000, "monitor", { op: "seen", hold: "a1", key: "k", asked: 3_000 }]);
  const events = [
    ...holdEvents(first),
    ...history([300, "a", { op: "release", phase: "info", hold: "a1", key: "k" }]),
    ...seen,
  ];
  expect(ghosts(runOf(events))).toHaveLength(1);
  const trouble = (at: number, proc: string) => history([at, proc, { op: "trouble", what: "no answer" }]);
  expect(ghosts(runOf([...events, ...trouble(1_800, "a")]))).toEqual([]);
  expect(ghosts(runOf([...events, ...trouble(1_500, "a"), ...trouble(1_800, "b")]))).toHaveLength(1);
});

test("ignores backends whose locks end with their connection", () => {
  const events = [
    ...holdEvents({ ...first, releaseStartedAt: 200 }),
    ...history([210, "a", { op: "release", phase: "ok", hold: "a1", key: "k" }]),
    ...history([3_010, "monitor", { op: "seen", hold: "a1", key: "k", asked: 3_000 }]),
  ];
  const guarantees = { order: "none", fencing: "always" } as const;
  expect(ghosts(runOf(events, { guarantees: { ...guarantees, alive: "connection" } }))).toEqual([]);
  expect(ghosts(runOf(events, { guarantees: { ...guarantees, alive: "lease" } }))).toHaveLength(1);
});
