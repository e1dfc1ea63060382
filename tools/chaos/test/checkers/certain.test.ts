import { describe, expect, test } from "vitest";
import { certain } from "../../src/checkers/certain.js";
import { lossNotice } from "../../src/checkers/loss-notice.js";
import { overlap } from "../../src/checkers/overlap.js";
import { history, holdEvents, runOf } from "../history/history-builder.js";

const holder = { hold: "a1", token: 1, from: 100, until: 500 };
const next = holdEvents({ hold: "b1", token: 2, from: 310, until: 700 });

function forceRelease(
  phase: "certain" | "uncertain",
  { token = "1", owner = "a1", graceEnd = 250, hasMatched = true } = {},
) {
  const call = { op: "force", key: "k", token, owner, graceEnd } as const;
  return history([200, "c", { ...call, phase: "invoke" }], [300, "c", { ...call, phase, hasMatched }]);
}

describe("certain", () => {
  test("reports a holder that noticed its loss only after the result", () => {
    const run = runOf([...holdEvents({ ...holder, lossNoticedAt: 301 }), ...forceRelease("certain")]);
    expect(certain(run)).toMatchObject([{ holds: ["a1"], announced: false }]);
  });

  test("reports a holder that the call ended under another token", () => {
    const run = runOf([...holdEvents(holder), ...forceRelease("certain", { token: "0" })]);
    expect(certain(run)).toMatchObject([{ holds: ["a1"], announced: false }]);
  });

  test("accepts a call that matched nothing, with a token that the holder never received", () => {
    const run = runOf([...holdEvents(holder), ...forceRelease("certain", { token: "0", hasMatched: false })]);
    expect(certain(run)).toEqual([]);
  });

  test.each([{ lossNoticedAt: 299 }, { releaseStartedAt: 299 }, { until: 299 }])("accepts a holder with %o", (end) => {
    expect(certain(runOf([...holdEvents({ ...holder, ...end }), ...forceRelease("certain")]))).toEqual([]);
  });
});

describe("an overlap after a forced release", () => {
  test("is no violation if the operator was warned of an eviction", () => {
    const run = runOf([...holdEvents(holder), ...forceRelease("uncertain"), ...next]);
    expect([certain, overlap, lossNotice].flatMap((check) => check(run))).toEqual([]);
  });

  test.each([
    ["was certain", forceRelease("certain")],
    ["ended within its grace", forceRelease("uncertain", { graceEnd: 305 })],
    ["named another hold", forceRelease("uncertain", { token: "0", owner: "d1" })],
  ])("is a violation if the call %s", (_, call) => {
    expect(overlap(runOf([...holdEvents(holder), ...call, ...next]))).toMatchObject([{ announced: false }]);
  });
});
