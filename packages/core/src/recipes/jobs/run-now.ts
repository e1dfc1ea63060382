import type { Locks, Task } from "../../api/locks.js";
import type { Refusal, TryPlan } from "../../api/try-plan.js";
import { checkDuration, checkFields, checkTtl } from "../../contract/check.js";
import type { HolderStatus } from "../../contract/lock-status.js";
import { checkKey } from "../../contract/text.js";
import { LockConfigError, LockTimeoutError } from "../../errors/errors.js";
import { printable } from "../../errors/printable.js";
import { monotonicNow } from "../../time/clock.js";
import { defaultBackendTimeout } from "../../time/default-timeout.js";
import { endFinishedRun, maxReleaseWaitMs, readMark, type RunSpan, soleHolder } from "./finished-mark.js";
import { readableDuration } from "./readable-duration.js";
import { runJob } from "./run-job.js";

/** The options of `runNow`. All times are ms. */
export interface RunNowOptions {
  /** The time for which a process that died in the task keeps the lock; default 30,000. */
  readonly ttl?: number | undefined;
  /** The time after which the lock is no longer renewed, for a task that hangs. Default: never. */
  readonly maxHold?: number | undefined;
  /** A label for people who inspect the lock; default `host:pid`. */
  readonly owner?: string | undefined;
}

/**
 * Runs a job of `once` outside of its schedule, and resolves with the result of the task. It replaces the lock of a run that
 * has finished or failed, also one with an explicit `atLeast`. That lock keeps its end, so the next tick runs as usual.
 *
 * It never overlaps another run: it rejects with `LockTimeoutError` if the lock is held and not marked as finished. The
 * message says why that may be. Otherwise it rejects as `once` does, and emits `tickEnded` too.
 *
 * @example
 * ```ts
 * await runNow(locks, "nightly-report", sendReport);
 * ```
 */
export function runNow<Result>(locks: Locks, key: string, task: Task<Result>): Promise<Result>;
export function runNow<Result>(
  locks: Locks,
  key: string,
  options: RunNowOptions | undefined,
  task: Task<Result>,
): Promise<Result>;
export async function runNow<Result>(
  locks: Locks,
  key: string,
  ...rest: readonly [Task<Result>] | readonly [RunNowOptions | undefined, Task<Result>]
): Promise<Result> {
  const [options = {}, task] = rest.length === 1 ? [undefined, rest[0]] : rest;
  checkKey(key);
  if (typeof task !== "function") throw new LockConfigError("task", task, "a function as the last argument", key);
  checkFields("options", options, ["ttl", "maxHold", "owner"]);
  const ttl = checkTtl(options.ttl ?? 30_000, key);
  const maxHold = checkDuration("maxHold", options.maxHold ?? Number.POSITIVE_INFINITY, 1, key);
  const plan = new RunNowPlan(key);
  const span = (): RunSpan => plan.span;
  const job = { plan, ttl, firstTtl: ttl, maxHold, retryFailed: false, owner: options.owner, span };
  const ran = await runJob(locks, key, job, task);
  if (ran === undefined) throw notFinished(plan.key, plan.holder);
  return ran.result;
}

class RunNowPlan implements TryPlan {
  readonly retryUntil = monotonicNow() + defaultBackendTimeout;
  readonly recheckUntil = this.retryUntil;
  /** The span of the run that was replaced. A free lock is free again after the task. */
  span: RunSpan = { since: 0, until: 0, isStrict: false };
  /** The whole key, once the backend has refused it. */
  key: string;
  holder: HolderStatus | undefined;
  #hasEndedRun = false;

  constructor(key: string) {
    this.key = key;
  }

  async onRefusal(refusal: Refusal): Promise<boolean> {
    const { provider, key } = refusal;
    this.key = key;
    const mark = this.#hasEndedRun ? undefined : await refusal.send(() => readMark(provider, key));
    if (mark === undefined) {
      this.holder = await refusal.send(() => soleHolder(provider, key));
      return false;
    }
    this.#hasEndedRun = true;
    this.span = mark;
    await endFinishedRun(refusal, mark, monotonicNow() + maxReleaseWaitMs);
    return true;
  }
}

function notFinished(key: string, holder: HolderStatus | undefined): LockTimeoutError {
  const { owner, fencingToken, expiresIn = Number.POSITIVE_INFINITY } = holder ?? {};
  const who = owner === undefined ? "another caller" : JSON.stringify(owner);
  const lasts = Number.isFinite(expiresIn) ? ` for ${readableDuration(expiresIn)} more` : "";
  const token = fencingToken === undefined ? "" : ` (token ${fencingToken})`;
  const error = new LockTimeoutError(key, 0, undefined, owner);
  error.message = printable(
    `Cannot run "${key}" now: ${who} holds its lock${lasts}, and has not marked it as finished. ` +
      "The job is still running, its process died in it, or that run could not leave a mark, as on a quorum or with dlock 0.3.0 and earlier. " +
      `If you are sure that it is over, release the lock by force${token} with a grace of 0, and try again.`,
  );
  // The stack begins with the message.
  Error.captureStackTrace(error, notFinished);
  return error;
}
