import { expect, test } from "vitest";
import { shortLease } from "../../src/checkers/short-lease.js";
import { history, holdEvents, type Line, runOf } from "../history/history-builder.js";

const ofHold = { hold: "a1", key: "k" };
const seen = (expiresBy: number): Line => [210, "monitor", { op: "seen", ...ofHold, asked: 200, expiresBy }];
const gone: Line = [210, "monitor", { op: "gone", ...ofHold, asked: 200 }];
const check = (...lines: Line[]) =>
  shortLease(runOf([...holdEvents({ hold: "a1", token: 1, from: 100, until: 500 }), ...history(...lines)]));

test("reports a lease that expires while its holder is certain", () => {
  expect(check(seen(499))).toMatchObject([{ holds: ["a1"], announced: false }]);
  expect(check(seen(500))).toEqual([]);
});

test("reports a lease that has disappeared, unless its holder was releasing it", () => {
  expect(check(gone)).toMatchObject([{ holds: ["a1"], announced: false }]);
  expect(check([205, "a", { op: "release", phase: "invoke", ...ofHold }], gone)).toEqual([]);
});

test("ignores a renewal or a shortening that overlapped the poll", () => {
  expect(check([205, "a", { op: "claim", ...ofHold, until: 600 }], seen(500))).toEqual([]);
  const shortening: Line = [205, "a", { op: "extend", ...ofHold, ttl: 100 }];
  expect(check(shortening, seen(310), [220, "a", { op: "claim", ...ofHold, until: 300 }])).toEqual([]);
});
