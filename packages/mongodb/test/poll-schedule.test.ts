import { expect, onTestFinished, test, vi } from "vitest";
import { PollSchedule } from "../src/lock/poll-schedule.js";

test("a waiter polls about once a second after its queue has stood still for a minute, until it moves", () => {
  const clock = vi.spyOn(performance, "now");
  onTestFinished(() => clock.mockRestore());
  const schedule = new PollSchedule(0, 2);
  const delayAt = (time: number, blockers: number): number => {
    clock.mockReturnValue(time);
    return schedule.delayMs(blockers);
  };
  expect(delayAt(59_000, 2)).toBeLessThan(120);
  expect(Math.abs(delayAt(60_000, 2) - 1_000)).toBeLessThan(130);
  expect(delayAt(61_000, 1)).toBeLessThan(60);
});
