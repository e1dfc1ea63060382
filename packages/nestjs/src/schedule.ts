import type { OnceOptions } from "@dlock/core/recipes";
import type { ModulesContainer } from "@nestjs/core";
import { findProviders } from "./find-providers.js";

/** The members that we use of the `SchedulerRegistry` of `@nestjs/schedule`. */
interface SchedulerRegistry {
  getCronJobs(): Map<string, { readonly cronTime: { readonly source: unknown }; nextDate(): { toMillis(): number } }>;
}

/** These methods tell the registry from other providers. Its name does not: bundlers rename classes. */
const registryMethods = ["getCronJobs", "getIntervals", "getTimeouts", "doesExist"];

/** What `@Cron` notes at a method. */
interface CronMetadata {
  readonly cronTime: unknown;
  readonly name?: string;
}

/** Returns the options of `@Once` with the period of the method's schedule, unless they have a period of their own. */
export function optionsForTick(options: OnceOptions, method: object, modules: ModulesContainer): OnceOptions {
  const hasPeriod = options.every !== undefined || options.next !== undefined;
  return hasPeriod ? options : { ...options, ...periodOf(method, modules) };
}

/** Returns the period that `@Cron` or `@Interval` gives the method now; nothing for a method that has neither. */
function periodOf(method: object, modules: ModulesContainer): Pick<OnceOptions, "every" | "next"> {
  const cron = Reflect.getMetadata("SCHEDULE_CRON_OPTIONS", method) as CronMetadata | undefined;
  if (cron !== undefined) return { next: nextTick(cron, modules) };
  const interval = Reflect.getMetadata("SCHEDULE_INTERVAL_OPTIONS", method) as { timeout: number } | undefined;
  return { every: interval?.timeout };
}

/** Returns null for a job that is not scheduled, as in a test, and for one that runs at a single date. */
function nextTick({ cronTime, name }: CronMetadata, modules: ModulesContainer): Date | null {
  const registries = findProviders(modules, ({ prototype }) =>
    registryMethods.every((method) => prototype !== undefined && method in prototype),
  ) as SchedulerRegistry[];
  const times = registries
    .flatMap((registry) => [...registry.getCronJobs()])
    .filter(([, job]) => typeof job.cronTime.source === "string")
    // A job without a name has a random one, so its expression has to find it.
    .filter(([jobName, job]) => (name ? jobName === name : job.cronTime.source === cronTime))
    .map(([, job]) => job.nextDate().toMillis());
  // Jobs with one expression may differ in their time zones. The earliest tick is never later than ours.
  return times.length === 0 ? null : new Date(Math.min(...times));
}
