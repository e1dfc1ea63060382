import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { StallMonitor } from "../../src/history/stalls.js";

let time = 0;
beforeEach(() => {
  time = 0;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  vi.spyOn(process.hrtime, "bigint").mockImplementation(() => BigInt(time * 1e6));
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

function watching(isUrgent: () => boolean) {
  const stalls: number[][] = [];
  const watch = new StallMonitor((from, to) => void stalls.push([from, to]), isUrgent);
  onTestFinished(() => watch.stop());
  return { stalls, watch };
}

/** Runs the next check at this time. */
function checkAt(ms: number): void {
  time = ms;
  vi.advanceTimersToNextTimer();
}

test("in urgent mode, a stall counts from the last check", () => {
  const { stalls } = watching(() => true);
  for (const ms of [3, 10, 18]) checkAt(ms);
  expect(stalls).toEqual([[10, 18]]);
});

test("otherwise, the interval between two checks does not count as a stall", () => {
  const { stalls } = watching(() => false);
  for (const ms of [25, 54, 154]) checkAt(ms);
  expect(stalls).toEqual([[76, 154]]);
});

test("an explicit check switches to urgent mode immediately", () => {
  let isUrgent = false;
  const { stalls, watch } = watching(() => isUrgent);
  [time, isUrgent] = [5, true];
  watch.check();
  checkAt(15);
  expect(stalls).toEqual([[5, 15]]);
  expect(vi.getTimerCount()).toBe(1);
});
