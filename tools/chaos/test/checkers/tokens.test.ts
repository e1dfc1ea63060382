import { describe, expect, test } from "vitest";
import { tokens } from "../../src/checkers/tokens.js";
import { fault, holdEvents, history, runOf } from "../history/history-builder.js";
import { first, second, attemptStart } from "./example-holds.js";

describe("tokens", () => {
  test("are reported if they do not increase", () => {
    for (const token of [1, 0]) {
      expect(
        tokens(runOf([...holdEvents({ ...first, releaseStartedAt: 200 }), ...holdEvents({ ...second, token })])),
      ).toHaveLength(1);
    }
  });

  test("may be shared only by readers or permits whose acquisitions overlap on several counters", () => {
    const count = (kind: object, from: number, combinesCounters?: true) => {
      const holds = [first, { ...second, from, token: first.token }].flatMap((hold) =>
        holdEvents({ ...hold, ...kind }),
      );
      return tokens(runOf(holds, { combinesCounters })).length;
    };
    for (const kind of [{ mode: "shared" }, { limit: 2 }]) {
      expect([count(kind, 100.5, true), count(kind, 102, true), count(kind, 100.5)]).toEqual([0, 1, 1]);
    }
    expect(count({}, 100.5, true)).toBe(1);
  });

  test("may be lower for a hold that was forgotten before its first check, unless it started after the next grant", () => {
    const late = (sentAt: number) =>
      history(
        attemptStart(sentAt, 9),
        [390, "a", { op: "acquire", phase: "ok", hold: "a1", key: "k", token: "1" }],
        [400, "a", { op: "claim", hold: "a1", key: "k", until: 500 }],
      );
    const judge = (sentAt: number, forgettingFaults: readonly string[]) =>
      tokens(
        runOf([...late(sentAt), ...holdEvents({ ...second, releaseStartedAt: 350 }), ...fault("flushall", 200, 210)], {
          forgettingFaults,
        }),
      );
    expect(judge(98, ["flushall"])).toMatchObject([{ announced: true }]);
    expect(judge(310, ["flushall"])).toMatchObject([{ announced: false }]);
    expect(judge(98, [])).toMatchObject([{ announced: false }]);
  });

  test("may be lower for a hold whose connection closed before its first check, if it notices that promptly", () => {
    const judge = (noticedAt: number, alive: "connection" | "lease") => {
      const cutOff = history(
        attemptStart(98, 9),
        [290, "a", { op: "acquire", phase: "ok", hold: "a1", key: "k", token: "1" }],
        [310, "a", { op: "claim", hold: "a1", key: "k", until: 800 }],
        [noticedAt, "a", { op: "lost", by: "signal", hold: "a1", key: "k" }],
      );
      const events = [...cutOff, ...holdEvents(second), ...fault("link-cut", 280, 400)];
      const guarantees = { order: "none", fencing: "always", alive } as const;
      return tokens(runOf(events, { guarantees, disconnectingFaults: ["link-cut"] }));
    };
    expect(judge(340, "connection")).toMatchObject([{ announced: true }]);
    expect(judge(410, "connection")).toMatchObject([{ announced: false }]);
    expect(judge(340, "lease")).toMatchObject([{ announced: false }]);
  });

  test("may repeat only if data was lost in between and the clock was moved", () => {
    const again = [...holdEvents({ ...first, releaseStartedAt: 200 }), ...holdEvents({ ...second, token: 1 })];
    const judge = (events: ReturnType<typeof fault>) =>
      tokens(runOf([...again, ...events], { tokenLosingFaults: ["wiped"], clockMovingFaults: ["clock"] })).map(
        (one) => one.announced,
      );
    const [wiped, moved] = [fault("wiped", 250, 260, 2), fault("clock", 20, 30)];
    expect(judge([...moved, ...wiped])).toEqual([true]);
    expect(judge(moved)).toEqual([false]);
    expect(judge(wiped)).toEqual([false]);
    expect(judge([...moved, ...fault("wiped", 40, 50, 2)])).toEqual([false]);
  });

  test("from a hand-off may predate the data loss by up to one lease", () => {
    const again = [...holdEvents({ ...first, token: 9, releaseStartedAt: 200 }), ...holdEvents(second)];
    const events = [...again, ...fault("clock", 20, 30), ...fault("wiped", 40, 50, 2)];
    const conditions = { tokenLosingFaults: ["wiped"], clockMovingFaults: ["clock"], localHandoffs: 4 };
    const after = (hold: string, token: number, ttl: number, releaseStartedAt = 99) => {
      const earlier = holdEvents({ hold, token, from: 35, until: 500, releaseStartedAt });
      return tokens(runOf([...earlier, ...events], { ...conditions, ttl })).map((one) => one.announced);
    };
    expect(after("a0", 8, 400)).toEqual([true]);
    expect(after("a0", 8, 10)).toEqual([false]);
    // In these cases there was no hand-off, so the token came from the backend.
    expect(after("c0", 8, 400)).toEqual([false]);
    expect(after("a0", 7, 400)).toEqual([false]);
    expect(after("a0", 8, 400, 90)).toEqual([false]);
  });

  test("are unordered among readers, but must be unique", () => {
    const reader = (hold: string, token: number) => holdEvents({ ...first, hold, token, mode: "shared" });
    expect(tokens(runOf([...reader("a1", 5), ...reader("b1", 4)]))).toEqual([]);
    expect(tokens(runOf([...reader("a1", 5), ...reader("b1", 5)]))).toHaveLength(1);
  });

  test("of a writer exceed those of all earlier readers, and those of readers exceed the last writer's", () => {
    const reader = holdEvents({ ...first, token: 9, mode: "shared", releaseStartedAt: 200 });
    expect(tokens(runOf([...reader, ...holdEvents({ ...second, token: 8 })]))).toHaveLength(1);
    const writer = holdEvents({ ...first, token: 9, releaseStartedAt: 200 });
    expect(tokens(runOf([...writer, ...holdEvents({ ...second, token: 8, mode: "shared" })]))).toHaveLength(1);
  });
});
