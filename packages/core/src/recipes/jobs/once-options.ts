import { checkDuration, checkEnd, checkFields, checkOneOf, checkTtl, longestTimer } from "../../contract/check.js";
import { checkText } from "../../contract/text.js";
import { LockConfigError } from "../../errors/errors.js";
import { defaultBackendTimeout } from "../../time/default-timeout.js";

/** The shortest `every`, in ms. */
const shortestPeriod = 20;
/** The longest default of `atLeast`: 24 days, which every backend and Node's timers can keep. */
const maxAtLeastMs = 24 * 86_400_000;

/** The options of `once`. One of `next`, `every` and `ttl` has to be there. All times are ms. */
export interface OnceOptions {
  /**
   * The time of the next tick, as your scheduler tells it. `every` is then the time until that tick, and 24 days at
   * most, so the ticks need not be regular. `null`: there is no next tick, and `every` is 30 000.
   */
  readonly next?: { getTime(): number } | null | undefined;
  /**
   * ms from one tick to the next. At most one process runs the task in that time, or in 24 days if that is shorter: a
   * monthly job needs a scheduler that calls it monthly.
   */
  readonly every?: number | undefined;
  /**
   * ms from the start for which the other processes are kept out, also when the task or its process has ended. Default:
   * `every` less a tenth, and 24 days at most; 0 without `every`. A later tick may cut the default short, but never a
   * value that you give.
   */
  readonly atLeast?: number | undefined;
  /**
   * ms for which a process that died in the task keeps the others out, if `atLeast` is over before that. Default 30
   * 000, or `every` if that is shorter. With `next` it is half of that time at most, but 500 at least.
   */
  readonly ttl?: number | undefined;
  /**
   * ms after which the lock is not renewed any more, so that the others need not wait for a task that hangs. Default:
   * never.
   */
  readonly maxHold?: number | undefined;
  /** true: after a task that throws, the next process tries again in the same tick. Default false: the tick is over. */
  readonly retryFailed?: boolean | undefined;
  /** A label for people who inspect the lock; default `host:pid`. */
  readonly owner?: string | undefined;
}

/** The options of `once` with their defaults. */
export interface OnceTerms {
  readonly ttl: number;
  readonly atLeast: number;
  /** True if the caller gave `atLeast`. */
  readonly isStrict: boolean;
  /** The time until the caller's next tick; `undefined` if the options do not tell it. */
  readonly periodMs: number | undefined;
  /** True if the period comes from `next`, and so depends on how late in its tick the call comes. */
  readonly hasNext: boolean;
  readonly maxHold: number;
  readonly retryFailed: boolean;
  readonly owner: string | undefined;
  /** ms from the call after which the next tick may begin. */
  readonly tick: number;
  /** ms for which a backend that cannot be reached is asked again. */
  readonly outage: number;
}

/**
 * Throws the `LockConfigError` with which `once` would reject these options, so that a mistake shows at start-up and not at
 * the first tick.
 *
 * @example
 * ```ts
 * checkOnceOptions({ every: Number(process.env.REPORT_EVERY) }, "report");
 * ```
 */
export function checkOnceOptions(options: OnceOptions, key?: string): void {
  const { owner } = checkOnce(options, key);
  if ((owner ?? undefined) !== undefined) checkText("owner", owner, key);
}

/** Throws `LockConfigError`. */
export function checkOnce(options: OnceOptions, key: string | undefined): OnceTerms {
  checkFields("options", options, ["next", "every", "ttl", "atLeast", "maxHold", "retryFailed", "owner"]);
  const { next, maxHold = Number.POSITIVE_INFINITY, retryFailed = false, owner } = options;
  if (next !== undefined && options.every !== undefined) {
    throw new LockConfigError("every", options.every, "nothing beside next, which says the same", key);
  }
  const every = next === undefined ? options.every : timeUntil(next, key);
  if (every === undefined && options.ttl === undefined) {
    throw new LockConfigError("every", every, "the ms between two ticks, or next, or a ttl", key);
  }
  if (every !== undefined && !(typeof every === "number" && every >= shortestPeriod)) {
    throw new LockConfigError("every", every, `${shortestPeriod} milliseconds or more`, key);
  }
  // The tenth is for clocks that differ, and for the day that has 23 hours.
  const tick = 0.9 * (every ?? Number.POSITIVE_INFINITY);
  // `every: Infinity` has no default, and is refused here.
  const defaultAtLeast = Number.isFinite(tick) ? Math.min(tick, maxAtLeastMs) : (every ?? 0);
  const atLeast = checkEnd("atLeast", options.atLeast ?? defaultAtLeast, key);
  // A scheduler that reports no next tick, or the current one, says nothing about the period.
  const knowsPeriod = Number.isFinite(every) && next !== null && (next === undefined || every !== shortestPeriod);
  if (options.every !== undefined && atLeast >= options.every) {
    throw new LockConfigError("atLeast", atLeast, `less than every (${every}): the next tick would be missed`, key);
  }
  // Half of the time: a process that dies early in the task does not cost the next tick.
  const longestTtl = next === undefined ? (every ?? 0) : Math.max(500, (every ?? 0) / 2);
  const { ttl = Math.min(30_000, Math.ceil(longestTtl)) } = options;
  return {
    ttl: checkTtl(ttl, key),
    // The caller cannot know how late in its tick the call comes.
    atLeast: next === undefined ? atLeast : Math.min(atLeast, tick),
    isStrict: (options.atLeast ?? undefined) !== undefined,
    periodMs: knowsPeriod ? every : undefined,
    hasNext: next !== undefined,
    maxHold: checkDuration("maxHold", maxHold, 1, key),
    retryFailed: checkOneOf("retryFailed", retryFailed, [true, false], key),
    owner,
    tick,
    // As waiters ask it. Who gets the lock last has to keep it for some time: others may have asked a moment before, and ask again.
    outage: Math.min(defaultBackendTimeout, (every ?? Number.POSITIVE_INFINITY) / 2),
  };
}

/** Returns the ms until the next tick. Schedulers go by the wall clock, so this does too. */
function timeUntil(next: { getTime(): number } | null, key: string | undefined): number {
  if (next === null) return 30_000;
  const time = typeof next.getTime === "function" ? next.getTime() : Number.NaN;
  if (!Number.isFinite(time)) throw new LockConfigError("next", next, "the Date of the next tick, or null", key);
  return Math.min(Math.max(time - Date.now(), shortestPeriod), longestTimer);
}
