import { describe, expect, test } from "vitest";
import { certain } from "../../src/checkers/certain.js";
import { falseAlarms } from "../../src/checkers/loss-at-release.js";
import { lossNotice } from "../../src/checkers/loss-notice.js";
import { overlap } from "../../src/checkers/overlap.js";
import { shortLease } from "../../src/checkers/short-lease.js";
import { tokens } from "../../src/checkers/tokens.js";
import type { Event } from "../../src/history/event.js";
import type { LossPromise } from "../../src/history/incident.js";
import type { Checker } from "../../src/history/observed-run.js";
import { fault, history, holdEvents, runOf } from "../history/history-builder.js";

const conditions = { forgettingFaults: ["wiped", "clock"], tokenLosingFaults: ["wiped"], clockMovingFaults: ["clock"] };
const wiped = fault("wiped", 200, 210);

/** Returns for each violation whether it is allowed. */
const judge = (checker: Checker, ...events: readonly (readonly Event[])[]) =>
  checker(runOf(events.flat(), conditions)).map(({ announced }) => announced);

/** A check that finds the hold certain for a whole ttl, which proves a renewal just before it. */
const renewal = (hold: string, ts: number) =>
  history([ts, hold.slice(0, 1), { op: "claim", hold, key: "k", until: ts + 390 }]);

/** A hold whose call began before the data loss. */
const waited = (hold: string, token: number, from: number, more = {}) =>
  holdEvents({ hold, token, from, until: from + 390, ...more }).map((event, n) =>
    n === 0 ? { ...event, ts: 50 } : event,
  );

describe("a data loss excuses", () => {
  const former = waited("a1", 1, 100);

  test("a holder that is told within a ttl, but not one that goes on working", () => {
    const next = waited("b1", 2, 300, { releaseStartedAt: 9_000 });
    const told = (ts: number) => history([ts, "a", { op: "lost", by: "signal", hold: "a1", key: "k" }]);
    expect(judge(lossNotice, wiped, former, next, told(490))).toEqual([true]);
    expect(judge(lossNotice, wiped, former, next, told(700))).toEqual([false]);
    expect(judge(lossNotice, wiped, former, next)).toEqual([false]);
    expect(judge(lossNotice, wiped, former, next, told(700), history([699, "a", { op: "stall", from: 400 }]))).toEqual([
      true,
    ]);
  });

  test("an overlap with a hold from before it, but not one between two later grants", () => {
    expect(judge(overlap, wiped, former, waited("b1", 2, 300))).toEqual([true]);
    expect(judge(overlap, wiped, waited("a1", 1, 250), waited("b1", 2, 300))).toEqual([false]);
  });

  test("no overlap with a hold that was renewed after it", () => {
    expect(judge(overlap, wiped, former, renewal("a1", 250), waited("b1", 2, 300))).toEqual([false]);
  });

  test("an overlap with a hold from before it whose first check came late", () => {
    expect(judge(overlap, wiped, waited("b1", 2, 300), waited("a1", 1, 320, { until: 490 }))).toEqual([true]);
  });

  test("a writer only if it removed every reader, but a permit if it removed one", () => {
    const beside = (kind: object, last: object) =>
      judge(overlap, wiped, waited("a1", 1, 100, kind), waited("b1", 2, 250, kind), waited("c1", 3, 300, last));
    expect(beside({ mode: "shared" }, {})).toEqual([false]);
    expect(beside({ limit: 2 }, { limit: 2 })).toEqual([true]);
  });

  test("a missing lease, a reported loss or a certain eviction only until the next renewal", () => {
    const force = { op: "force", key: "k", token: "1", owner: "a1", graceEnd: 900 } as const;
    const findings = [
      [shortLease, history([300, "monitor", { op: "gone", hold: "a1", key: "k", asked: 299 }])],
      [certain, history([290, "b", { ...force, phase: "invoke" }], [300, "b", { ...force, phase: "certain" }])],
    ] as const;
    for (const [checker, events] of findings) {
      expect(judge(checker, wiped, former, events)).toEqual([true]);
      expect(judge(checker, wiped, former, renewal("a1", 250), events)).toEqual([false]);
    }
    const alarm = history([300, "a", { op: "release", phase: "lost", hold: "a1", key: "k" }]);
    expect(judge(falseAlarms, wiped, former, alarm)).toEqual([]);
    expect(judge(falseAlarms, wiped, former, renewal("a1", 250), alarm)).toEqual([false]);
  });
});

test("a permit that a clock jump has expired need not be told, unlike one that was deleted", () => {
  const permits = [
    waited("a1", 1, 100, { limit: 2 }),
    waited("b1", 2, 150, { limit: 2 }),
    waited("c1", 3, 205, { limit: 2 }),
  ];
  expect(judge(lossNotice, fault("clock", 200, 210), ...permits)).toEqual([true]);
  expect(judge(lossNotice, wiped, ...permits)).toEqual([false]);
});

test("a deleted permit explains a grant even if a later permit expires before it, unless it is never told", () => {
  const extended = (more = {}) => [
    ...waited("a1", 1, 100, { limit: 2, until: 1_290, ...more }),
    ...history([99, "a", { op: "extend", hold: "a1", key: "k", ttl: 1_200 }]),
  ];
  const later = [waited("b1", 2, 250, { limit: 2 }), waited("c1", 3, 300, { limit: 2 })];
  expect(judge(lossNotice, wiped, extended({ lossNoticedAt: 500 }), ...later)).toEqual([true]);
  expect(judge(lossNotice, wiped, extended(), ...later)).toEqual([false]);
});

describe("a call that began after a data loss", () => {
  const rival = waited("b1", 9, 250);
  /** The lease of this hold dates from before the data loss. */
  const late = (alone: boolean, until = 490) =>
    holdEvents({ hold: "a2", token: 2, from: 300, until, releaseStartedAt: 310 }).map((event, n) =>
      n === 0 ? { ...event, alone } : event,
    );

  test.each(Object.entries({ overlap, lossNotice, tokens }))("is excused by %s only after a hand-off", (_, checker) => {
    const withHandoffs = (hold: readonly Event[]) =>
      checker(runOf([...wiped, ...rival, ...hold], { ...conditions, localHandoffs: 5 })).map(
        ({ announced }) => announced,
      );
    expect(withHandoffs(late(false))).toEqual([true]);
    expect(withHandoffs(late(false, 690))).toEqual([false]);
    expect(withHandoffs(late(true))).toEqual([false]);
    expect(judge(checker, wiped, rival, late(false))).toEqual([false]);
  });
});

describe("after a clock jump and a data loss, tokens", () => {
  const [now, hour] = [1_800_000_000_000_000, 3_600_000_000];
  const grants = (...values: readonly number[]) =>
    values.flatMap((token, n) => waited(`b${n}`, token, 300 + 10 * n, { releaseStartedAt: 305 + 10 * n }));
  const before = [fault("clock", 20, 30, 2), waited("a1", now + hour, 100, { releaseStartedAt: 150 }), wiped];

  test("may go back as far as a clock, but not start again at 1", () => {
    expect(judge(tokens, ...before, grants(now))).toEqual([true]);
    expect(judge(tokens, ...before, grants(1))).toEqual([false]);
  });

  test("go back once, and must grow from there", () => {
    expect(judge(tokens, ...before, grants(now, now + 1, now + 2))).toEqual([true]);
    expect(judge(tokens, ...before, grants(now, now, now - 1))).toEqual([true, false, false]);
  });
});

describe("a promise narrows the excuse", () => {
  const crash = fault("crash", 1_000, 1_100);
  const knewServer = holdEvents({ hold: "b0", token: 1, from: 10, until: 50, releaseStartedAt: 20 });
  const holder = (more = {}) => holdEvents({ hold: "a1", token: 2, from: 100, until: 10_000, ...more });
  const rival = holdEvents({ hold: "b1", token: 3, from: 1_500, until: 11_000, releaseStartedAt: 9_000 });
  const judgeWith = (promise: LossPromise, checker: Checker, ...events: readonly (readonly Event[])[]) => {
    const run = runOf(events.flat(), { ttl: 10_000, forgettingFaults: ["crash"], lossPromises: { crash: promise } });
    return checker(run).map(({ announced }) => announced);
  };

  test("a holder must be told within two seconds, unless it does not renew or another fault follows", () => {
    const late = { lossNoticedAt: 4_000 };
    expect(judgeWith("told-soon", lossNotice, crash, holder({ lossNoticedAt: 2_000 }), rival)).toEqual([true]);
    expect(judgeWith("told-soon", lossNotice, crash, holder(late), rival)).toEqual([false]);
    expect(judgeWith("told-soon", lossNotice, crash, holder({ ...late, renews: false }), rival)).toEqual([true]);
    expect(judgeWith("told-soon", lossNotice, crash, fault("cut", 1_200, 3_000, 2), holder(late), rival)).toEqual([
      true,
    ]);
  });

  test.each([overlap, lossNotice])("a holder must be told before a process that knew the server: %#", (checker) => {
    const told = { lossNoticedAt: 1_600 };
    const stall = history([1_400, "a", { op: "stall", from: 1_000 }]);
    const longStall = history([1_490, "a", { op: "stall", from: 980 }]);
    expect(judgeWith("told-first", checker, crash, knewServer, holder(told), rival)).toEqual([false]);
    expect(judgeWith("told-first", checker, crash, knewServer, holder(told), rival, stall)).toEqual([false]);
    expect(judgeWith("told-first", checker, crash, knewServer, holder(told), rival, longStall)).toEqual([true]);
    expect(judgeWith("told-first", checker, crash, holder(told), rival)).toEqual([true]);
    expect(judgeWith("told-first", checker, crash, knewServer, holder({ ...told, renews: false }), rival)).toEqual([
      true,
    ]);
  });

  test.each([overlap, lossNotice])("a quorum may not have a second holder at all: %#", (checker) => {
    expect(judgeWith("one-holder", checker, crash, holder({ lossNoticedAt: 1_600, renews: false }), rival)).toEqual([
      false,
    ]);
  });
});
