import { expect, test } from "vitest";
import { falseAlarms, missedLosses } from "../../src/checkers/loss-at-release.js";
import type { Event } from "../../src/history/event.js";
import { fault, history, holdEvents, runOf } from "../history/history-builder.js";

const released = (phase: "ok" | "lost", at = 201, until = 500) => [
  ...holdEvents({ hold: "a1", token: 1, from: 100, until, releaseStartedAt: 200 }),
  ...history([at, "a", { op: "release", phase, hold: "a1", key: "k" }]),
];
const rivalAt = (from: number) => holdEvents({ hold: "b1", token: 2, from, until: 600 });

function check(...events: readonly (readonly Event[])[]): readonly string[] {
  const run = runOf(events.flat(), { provesLosses: true, forgettingFaults: ["data-lost"] });
  return [...falseAlarms(run), ...missedLosses(run)].map(({ checker }) => checker);
}

test("a loss of data excuses a loss at release, and a network fault does not", () => {
  expect(check(released("lost"), fault("data-lost", 110, 120))).toEqual([]);
  expect(check(released("lost"), fault("link-cut", 190, 210))).toEqual(["false-alarm"]);
});

test("a forced release excuses a loss if its token belongs to no other hold, as in a migration", () => {
  const earlier = holdEvents({ hold: "a0", token: 20, from: 50, until: 450, releaseStartedAt: 60 });
  // Such holds are listed under the name of their process.
  const holds = [...earlier, ...released("lost")].map((event) =>
    "alone" in event ? { ...event, alone: false } : event,
  );
  const forced = (token: string) => {
    const call = { op: "force", key: "k", token, owner: "a", graceEnd: 90 } as const;
    return history([90, "c", { ...call, phase: "invoke" }], [150, "c", { ...call, phase: "uncertain" }]);
  };
  expect(check(holds, forced("21"))).toEqual([]);
  expect(check(holds, forced("20"))).toEqual(["false-alarm"]);
});

test("a release has to report a rival that came before it", () => {
  expect(check(released("ok"), rivalAt(150), fault("data-lost", 110, 120))).toEqual(["missed-loss"]);
  expect(check(released("ok"), rivalAt(200.5))).toEqual([]);
});

test("a release that may have been repeated, came late or found no data need not report a rival", () => {
  expect(check(released("ok", 210), rivalAt(150))).toEqual([]);
  expect(check(released("ok", 202, 201), rivalAt(150))).toEqual([]);
  expect(check(released("ok"), rivalAt(150), fault("data-lost", 160, 170))).toEqual([]);
});
