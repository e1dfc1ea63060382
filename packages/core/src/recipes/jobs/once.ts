import type { Locks, Task } from "../../api/locks.js";
import { longestTimer } from "../../contract/check.js";
import { checkKey } from "../../contract/text.js";
import { LockConfigError } from "../../errors/errors.js";
import { monotonicNow } from "../../time/clock.js";
import type { RunSpan } from "./finished-mark.js";
import { checkOnce, type OnceOptions, type OnceTerms } from "./once-options.js";
import { runJob } from "./run-job.js";
import { TickPlan } from "./tick-plan.js";

/** The time from the call within which a healthy backend grants the lock. */
const punctualMs = 250;
/** The time within which all processes have reached a backend that has come back: their backoff is a second at most. */
const stragglersMs = 2_500;

/**
 * Runs the task unless another process runs it, or did in the same tick. Resolves with `undefined` then. When every
 * process calls it at every tick, the task runs once a tick. The clocks of the processes may differ by less than the
 * time that `atLeast` leaves of the tick.
 *
 * When the task is over, the lock stays at the backend for the rest of `atLeast` (`Lock.expireIn`). Neither this
 * process nor `close` waits for that. Where a backend ends a hold with its process, as ZooKeeper does, this process keeps
 * the lock, and runs until then. If a finished run has kept the lock for too long, for example because the schedule was
 * shortened, a later tick replaces it, or emits the warning `JOB_BLOCKED`.
 *
 * While the backend fails or is silent, it retries for 10 seconds, or for half of `every` if that is shorter, and then
 * rejects as `tryWithLock` does. The event `tickEnded` tells the outcome.
 *
 * @example
 * ```ts
 * new Cron("0 3 * * *", (job) => once(locks, "report", { next: job.nextRun() }, sendReport));
 * ```
 */
export async function once<Result>(
  locks: Locks,
  key: string,
  options: OnceOptions,
  task: Task<Result>,
): Promise<{ readonly result: Result } | undefined> {
  const terms = checkOnce(options, checkKey(key));
  if (typeof task !== "function") throw new LockConfigError("task", task, "a function", key);
  const { ttl, atLeast, maxHold, retryFailed, owner } = terms;
  const calledAt = monotonicNow();
  const plan = new TickPlan(terms, calledAt);
  const firstTtl = Math.max(ttl, Math.ceil(atLeast));
  const span = (): RunSpan => spanOf(terms, calledAt);
  return runJob(locks, key, { plan, ttl, firstTtl, maxHold, retryFailed, owner, span }, task);
}

function spanOf({ atLeast, tick, isStrict }: OnceTerms, calledAt: number): RunSpan {
  const now = monotonicNow();
  const isLate = now > calledAt + punctualMs;
  // After an outage the other processes come one after the other. That does not move the end into the next tick.
  const end = isLate ? now + Math.max(atLeast, stragglersMs) : calledAt + atLeast;
  // The margin is for rounding: `expireIn` and `extend` refuse more than the longest timer.
  const until = Math.min(end, calledAt + Math.max(atLeast, tick), now + longestTimer - 1);
  return { since: calledAt, until, isStrict };
}
