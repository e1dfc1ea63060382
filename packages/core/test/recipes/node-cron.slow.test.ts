import { createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { once } from "@dlock/core/recipes";
import current from "node-cron";
import wrongOnWeekdays from "node-cron-4.2";
import oldestRight from "node-cron-4.3";
import { expect, onTestFinished, test, vi } from "vitest";

const versions = { "4.2.1": wrongOnWeekdays, "4.3.0": oldestRight, current };

test.for<[keyof typeof versions, string, { ticks: number; runs: number; warnings: number }]>([
  ["current", "0 9,17 * * 1-5", { ticks: 20, runs: 20, warnings: 0 }],
  ["current", "0 9 * * 1", { ticks: 2, runs: 2, warnings: 0 }],
  ["4.3.0", "0 9 * * 1", { ticks: 2, runs: 2, warnings: 0 }],
  ["4.2.1", "0 9,17 * * 1-5", { ticks: 20, runs: 20, warnings: 0 }],
  ["4.2.1", "0 9 * * 1", { ticks: 2, runs: 1, warnings: 1 }],
])("node-cron %s skips no tick of %s silently in two weeks", async ([version, expression, expected]) => {
  vi.useFakeTimers({ now: new Date("2027-03-01T00:00:00Z") });
  onTestFinished(() => void vi.useRealTimers());
  const seen = { ticks: 0, runs: 0, warnings: 0 };
  await using locks = await createLocks(memoryProvider(), { on: { warning: () => seen.warnings++ } });
  const onTick = (): Promise<unknown> => {
    seen.ticks++;
    return once(locks, "report", { next: job.getNextRun() }, () => seen.runs++);
  };
  const job = versions[version].schedule(expression, onTick, { timezone: "UTC" });
  await vi.advanceTimersByTimeAsync(14 * 86_400_000);
  await job.destroy();
  expect(seen).toEqual(expected);
});
