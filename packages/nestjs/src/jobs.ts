import { LockConfigError } from "@dlock/core";
import { checkOnceOptions, type JobOptions } from "@dlock/core/recipes";
import type { ModulesContainer } from "@nestjs/core";
import { optionsForTick } from "./schedule.js";

/** The arguments of one `@Once`. */
interface Job {
  readonly key: unknown;
  readonly options: JobOptions;
}

type NamedJob = Pick<Job, "options"> & { readonly name: string };

/** The `@Once` methods, keyed by prototype and method name. */
const jobs = new WeakMap<object, Map<string | symbol, Job>>();

export function addJob(prototype: object, name: string | symbol, job: Job): void {
  jobs.set(prototype, (jobs.get(prototype) ?? new Map<string | symbol, Job>()).set(name, job));
}

/** Returns true if the object's method, or a method that it overrides, is decorated with `@Once`. */
export function isJob(object: object, name: string | symbol): boolean {
  return chainOf(object).some((prototype) => jobs.get(prototype)?.has(name));
}

/**
 * Validates all `@Once` methods at startup. Throws `LockConfigError` for the first one that would reject on every tick,
 * or that would skip the ticks of another.
 */
export function checkJobs(modules: ModulesContainer): void {
  const wrappers = [...modules.values()].flatMap((module) => [
    ...module.providers.values(),
    ...module.controllers.values(),
  ]);
  const firstByKey = new Map<string, NamedJob>();
  // A class that is provided twice is still one job.
  for (const metatype of new Set(wrappers.map((wrapper) => wrapper.metatype))) {
    const chain = chainOf(metatype?.prototype);
    for (const prototype of chain) {
      for (const [name, { key, options }] of jobs.get(prototype) ?? []) {
        const isOverridden = chain.find((candidate) => Object.hasOwn(candidate, name)) !== prototype;
        if (isOverridden) continue;
        const job = { name: `${metatype?.name}.${String(name)}`, options };
        checkJob(job, Reflect.get(prototype, name) as object, modules);
        if (typeof key !== "string") continue;
        const first = firstByKey.get(key);
        if (first === undefined) firstByKey.set(key, job);
        else checkSharedKey(key, [first, job]);
      }
    }
  }
}

function checkSharedKey(key: string, both: readonly NamedJob[]): void {
  // A getter may read settings that the application loads later, and may then return 0.
  const onlyOverlaps = ({ options }: NamedJob): boolean =>
    Object.getOwnPropertyDescriptor(options, "atLeast")?.get !== undefined || options.atLeast === 0;
  if (both.every(onlyOverlaps)) return;
  const message = `${both.map(({ name }) => name).join(" and ")} use @Once with the key "${key}", so each would skip ticks of the other. Give each its own key; a key function gets the provider as this. To prevent only overlaps, pass atLeast: 0 to both.`;
  throw new LockConfigError({ field: "@Once", value: key, accepted: "a key that no other job uses", key, message });
}

function checkJob({ name, options }: NamedJob, method: object, modules: ModulesContainer): void {
  // Do not call getters or `next.getTime` yet: they may read a schedule that the application sets up later.
  const hasGetter = Object.values(Object.getOwnPropertyDescriptors(options)).some((field) => "get" in field);
  // A Jest or Vitest spy on the prototype hides the metadata of @Cron.
  if (hasGetter || "_isMockFunction" in method) return;
  try {
    const atTick = optionsForTick(options, method, modules);
    checkOnceOptions(typeof atTick.next?.getTime === "function" ? { ...atTick, next: null } : atTick);
  } catch (error) {
    if (!(error instanceof LockConfigError)) throw error;
    if (error.field !== "every" || error.value !== undefined) throw error.within(`@Once of ${name}: `);
    const accepted = "a method that also has @Cron or @Interval, or the period as an option: @Once(key, { every })";
    const message = `${name} uses @Once but has no schedule. Add @Cron or @Interval, or write @Once(key, { every }). To prevent only overlaps, pass atLeast: 0.`;
    throw new LockConfigError({ field: "@Once", value: name, accepted, message });
  }
}

/**
 * Returns the object and its prototype chain, nearest first. Returns an empty array for a factory's missing prototype.
 */
function chainOf(object: unknown): readonly object[] {
  return typeof object === "object" && object !== null ? [object, ...chainOf(Object.getPrototypeOf(object))] : [];
}
