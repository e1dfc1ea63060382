import { expect, test } from "vitest";
import { ghosts } from "../../src/checkers/ghosts.js";
import { fault, stay, story, runOf } from "../history/story.js";
import { first } from "./example-holds.js";

test("a ghost is seen to hold long after its process was killed, not within its ttl", () => {
  const seen = (asked: number) => story([asked, "monitor", { op: "seen", hold: "a1", key: "k", asked }]);
  const events = [...stay(first), ...story([300, "a", { op: "end", how: "killed" }])];
  expect(ghosts(runOf([...events, ...seen(1_600)]))).toEqual([]);
  expect(ghosts(runOf([...events, ...seen(1_800)]))).toHaveLength(1);
  expect(ghosts(runOf([...stay({ ...first, releaseStarted: 200 }), ...seen(1_800)]))).toEqual([]);
  // The request may have put it in the queue without its knowledge. Then it is granted late, but holds no longer than others.
  expect(ghosts(runOf([...events, ...seen(1_600), ...seen(2_100)]))).toEqual([]);
  expect(ghosts(runOf([...events, ...seen(1_600), ...seen(2_300)]))).toHaveLength(1);
});

test("a ghost is none while its session does not age for want of a leader, and for as long as it takes from then on", () => {
  const seen = story([3_000, "monitor", { op: "seen", hold: "a1", key: "k", asked: 3_000 }]);
  const events = [...stay(first), ...story([300, "a", { op: "end", how: "killed" }]), ...seen];
  const judge = (healed: number) =>
    ghosts(runOf([...events, ...fault("leader-killed", 1_000, healed)], { keepingSessions: ["leader-killed"] }));
  expect(judge(1_700)).toEqual([]);
  expect(judge(1_500)).toHaveLength(1);
});

test("a ghost of a process that lives is none while the backend does not answer it", () => {
  const seen = story([3_000, "monitor", { op: "seen", hold: "a1", key: "k", asked: 3_000 }]);
  const events = [
    ...stay(first),
    ...story([300, "a", { op: "release", phase: "info", hold: "a1", key: "k" }]),
    ...seen,
  ];
  expect(ghosts(runOf(events))).toHaveLength(1);
  const trouble = (at: number, proc: string) => story([at, proc, { op: "trouble", what: "no answer" }]);
  expect(ghosts(runOf([...events, ...trouble(1_800, "a")]))).toEqual([]);
  expect(ghosts(runOf([...events, ...trouble(1_500, "a"), ...trouble(1_800, "b")]))).toHaveLength(1);
});

test("a ghost is none where a lock lives by a connection, and the last token is shown for whoever has it", () => {
  const events = [
    ...stay({ ...first, releaseStarted: 200 }),
    ...story([210, "a", { op: "release", phase: "ok", hold: "a1", key: "k" }]),
    ...story([3_010, "monitor", { op: "seen", hold: "a1", key: "k", asked: 3_000 }]),
  ];
  const guarantees = { order: "none", fencing: "always" } as const;
  expect(ghosts(runOf(events, { guarantees: { ...guarantees, alive: "connection" } }))).toEqual([]);
  expect(ghosts(runOf(events, { guarantees: { ...guarantees, alive: "lease" } }))).toHaveLength(1);
});
