import { LockConfigError } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";

/** For each provider and key, when the period ends that `@Once` has assumed for its latest call. */
const assumedPeriods = new WeakMap<object, Map<string, number>>();

/** Records a call for which `@Once` has to assume a period. Returns true if it falls into that of the previous call. */
export function recordAssumedPeriod(provider: object, key: string, periodMs: number): boolean {
  const [ends, now] = [assumedPeriods.get(provider) ?? new Map<string, number>(), monotonicNow()];
  const isRepeated = now < (ends.get(key) ?? now);
  // A key function may return any number of keys. The oldest entries come first.
  ends.delete(key);
  for (const [oldKey, end] of ends) {
    if (end > now) break;
    ends.delete(oldKey);
  }
  // The lock lasts for nine tenths of the period, so it cannot cause the skip of a later call.
  assumedPeriods.set(provider, ends.set(key, now + 0.9 * periodMs));
  return isRepeated;
}

export function unknownScheduleError(key: string): LockConfigError {
  const accepted = "a job under the name of its @Cron, or the period as an option: @Once(key, { every })";
  const message = `The job "${key}" was not run: @Once finds no running job of its @Cron in the SchedulerRegistry, and was called again within the period that it had to assume. If you replace or reschedule the job, give @Cron a name and keep the job's name. Otherwise, pass every, or use runNow for a call outside the schedule.`;
  return new LockConfigError({ field: "@Once", value: key, accepted, key, message });
}
