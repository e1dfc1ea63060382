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

test("a queue returns to its pace after one waiter was late", () => {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const [length, holdMs, pollMs, lateTurn] = [16, 8, 2, 50];
  const join = (blockers: number) => ({ schedule: new PollSchedule(now, blockers), pollAt: now });
  const queue = Array.from({ length }, (_, index) => join(index + 1));
  const idleMs: number[] = [];
  for (let freeAt = holdMs; idleMs.length < 250;) {
    const next = queue.reduce((a, b) => (b.pollAt < a.pollAt ? b : a));
    now = next.pollAt;
    const blockers = queue.indexOf(next) + (now < freeAt ? 1 : 0);
    if (blockers > 0) {
      next.pollAt = now + pollMs + next.schedule.delayMs(blockers);
      continue;
    }
    idleMs.push(now - freeAt);
    freeAt = now + holdMs;
    queue.shift();
    queue.push(join(length));
    if (idleMs.length === lateTurn) queue[0]!.pollAt += 200;
  }
  const laterMs = idleMs.slice(lateTurn + 3 * length);
  expect(laterMs.reduce((sum, ms) => sum + ms) / laterMs.length).toBeLessThan(holdMs / 2);
});
