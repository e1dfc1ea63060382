import { describe, expect, test } from "vitest";
import { tokens } from "../../src/checkers/tokens.js";
import { fault, stay, story, runOf } from "../history/story.js";
import { first, second, asks } from "./example-holds.js";

describe("tokens", () => {
  test("do not grow", () => {
    for (const token of [1, 0]) {
      expect(tokens(runOf([...stay({ ...first, releaseStarted: 200 }), ...stay({ ...second, token })]))).toHaveLength(
        1,
      );
    }
  });

  test("of a hold that was forgotten before it looked are announced, unless it asked when the next one held", () => {
    const late = (asked: number) =>
      story(
        asks(asked, 9),
        [390, "a", { op: "acquire", phase: "ok", hold: "a1", key: "k", token: "1" }],
        [400, "a", { op: "claim", hold: "a1", key: "k", until: 500 }],
      );
    const judge = (asked: number, forgetting: readonly string[]) =>
      tokens(
        runOf([...late(asked), ...stay({ ...second, releaseStarted: 350 }), ...fault("flushall", 200, 210)], {
          forgetting,
        }),
      );
    expect(judge(98, ["flushall"])).toMatchObject([{ announced: true }]);
    expect(judge(310, ["flushall"])).toMatchObject([{ announced: false }]);
    expect(judge(98, [])).toMatchObject([{ announced: false }]);
  });

  test("may come again when data were lost in between and the clock was moved, and only then", () => {
    const again = [...stay({ ...first, releaseStarted: 200 }), ...stay({ ...second, token: 1 })];
    const judge = (events: ReturnType<typeof fault>) =>
      tokens(runOf([...again, ...events], { losingTokens: ["wiped"], movingClock: ["clock"] })).map(
        (one) => one.announced,
      );
    const [wiped, moved] = [fault("wiped", 250, 260, 2), fault("clock", 20, 30)];
    expect(judge([...moved, ...wiped])).toEqual([true]);
    expect(judge(moved)).toEqual([false]);
    expect(judge(wiped)).toEqual([false]);
    expect(judge([...moved, ...fault("wiped", 40, 50, 2)])).toEqual([false]);
  });

  test("that a process handed on may be from before the loss of data, for as long as its lease lasts", () => {
    const again = [...stay({ ...first, token: 9, releaseStarted: 200 }), ...stay(second)];
    const events = [...again, ...fault("clock", 20, 30), ...fault("wiped", 40, 50, 2)];
    const terms = { losingTokens: ["wiped"], movingClock: ["clock"], localHandoffs: 4 };
    const after = (hold: string, token: number, ttl: number, releaseStarted = 99) => {
      const earlier = stay({ hold, token, from: 35, until: 500, releaseStarted });
      return tokens(runOf([...earlier, ...events], { ...terms, ttl })).map((one) => one.announced);
    };
    expect(after("a0", 8, 400)).toEqual([true]);
    expect(after("a0", 8, 10)).toEqual([false]);
    // The backend gave the token itself.
    expect(after("c0", 8, 400)).toEqual([false]);
    expect(after("a0", 7, 400)).toEqual([false]);
    expect(after("a0", 8, 400, 90)).toEqual([false]);
  });

  test("are not ordered among readers, but differ", () => {
    const reader = (hold: string, token: number) => stay({ ...first, hold, token, mode: "shared" });
    expect(tokens(runOf([...reader("a1", 5), ...reader("b1", 4)]))).toEqual([]);
    expect(tokens(runOf([...reader("a1", 5), ...reader("b1", 5)]))).toHaveLength(1);
  });

  test("of a writer exceed those of all readers before it, and readers exceed the last writer", () => {
    const reader = stay({ ...first, token: 9, mode: "shared", releaseStarted: 200 });
    expect(tokens(runOf([...reader, ...stay({ ...second, token: 8 })]))).toHaveLength(1);
    const writer = stay({ ...first, token: 9, releaseStarted: 200 });
    expect(tokens(runOf([...writer, ...stay({ ...second, token: 8, mode: "shared" })]))).toHaveLength(1);
  });
});
