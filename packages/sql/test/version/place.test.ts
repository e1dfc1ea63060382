import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { turns } from "../../src/families/contract/statements/leases.js";
import { QueueEntry } from "../../src/lock/queue/place.js";
import type { QueueSnapshot } from "../../src/lock/queue/queue-rows.js";

let time = 0;
beforeEach(() => {
  const clock = vi.spyOn(performance, "now").mockImplementation(() => time);
  onTestFinished(() => clock.mockRestore());
});

/** Lets the place look at `at` ms. The lease was taken at `taken` ms. */
function look(
  place: QueueEntry,
  { at, taken, ahead }: Record<"at" | "taken" | "ahead", number>,
  isTold: boolean,
): number {
  time = at;
  const view: QueueSnapshot = {
    holder: "another",
    version: String(taken * 1_000),
    ageMs: at - taken,
    remaining: 30_000,
    isUnmarked: false,
    length: 4,
    longestWaitMs: 24,
    entries: new Map([["mine", { ahead, ticket: "1" }]]),
  };
  return place.update(view, isTold);
}

test("a waiter that is told of releases looks during the hold before its turn, and not between the release and its try", () => {
  const place = new QueueEntry("key", "mine");
  look(place, { at: 101, taken: 100, ahead: 2 }, true);
  expect(place.onReleaseNotification()).toBe(20);
  expect(place.onReleaseNotification()).toBe(2);
  look(place, { at: 113, taken: 112, ahead: 0 }, true);
  expect([place.onReleaseNotification(), place.turn]).toEqual([undefined, turns.beforeOthers]);
});

test("announcements that are false cause that look once", () => {
  const place = new QueueEntry("key", "mine");
  const delays = [101, 102].map((at) => {
    look(place, { at, taken: 100, ahead: 1 }, true);
    return place.onReleaseNotification();
  });
  expect(delays).toEqual([2, 10]);
});

test("a waiter that has moved up tries without a pause only when the hold is about to end, and looks again if it lasts", () => {
  const place = new QueueEntry("key", "mine");
  look(place, { at: 101, taken: 100, ahead: 3 }, false);
  // Three holds have taken 18 ms, so this one is expected to end at 124.
  expect(look(place, { at: 119, taken: 118, ahead: 0 }, false)).toBe(0);
  const seen = [121, 123, 125, 136].map((at) => {
    time = at;
    return [place.turn, place.isHoldEnding];
  });
  expect(seen).toEqual([
    [turns.early, false],
    [turns.early, true],
    [turns.early, false],
    [turns.beforeOthers, false],
  ]);
  expect(look(place, { at: 136, taken: 118, ahead: 0 }, false)).toBeGreaterThan(0);
});

test("a waiter that was first from the start only looks", () => {
  const place = new QueueEntry("key", "mine");
  expect(look(place, { at: 101, taken: 100, ahead: 0 }, false)).toBeGreaterThan(0);
  expect(place.turn).toBe(turns.beforeOthers);
});
