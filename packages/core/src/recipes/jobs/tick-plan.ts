import type { Refusal, TryPlan } from "../../api/try-plan.js";
import type { HolderStatus } from "../../contract/lock-status.js";
import { isRetryable } from "../../errors/errors.js";
import { messageOf } from "../../errors/masked.js";
import { monotonicNow } from "../../time/clock.js";
import { endFinishedRun, type FinishedMark, maxReleaseWaitMs, readMark, soleHolder } from "./finished-mark.js";
import type { OnceTerms } from "./once-options.js";
import { readableDuration } from "./readable-duration.js";

/** The ticks of a cron schedule come together in all processes. A run that is older than this belongs to another tick. */
const sameTickMs = 300_000;
/** A mark that was written or read slowly seems to end later than its lock does, by up to this time. */
const markLatencyMs = 5_000;

/** The plan of one call of `once`: replaces the finished run of an earlier tick, and warns if such a run blocks the job. */
export class TickPlan implements TryPlan {
  readonly retryUntil: number;
  readonly recheckUntil: number;
  readonly #terms: OnceTerms;
  readonly #calledAt: number;
  #hasEndedRun = false;

  constructor(terms: OnceTerms, calledAt: number) {
    this.retryUntil = calledAt + terms.outage;
    // The run may have begun before this call, so its lock expires before this call's `atLeast` is over.
    this.recheckUntil = calledAt + 0.75 * terms.atLeast;
    this.#terms = terms;
    this.#calledAt = calledAt;
  }

  async onRefusal(refusal: Refusal): Promise<boolean> {
    const { periodMs } = this.#terms;
    const { provider, key } = refusal;
    if (periodMs === undefined) return false;
    try {
      // A backend, route or user that cannot have marks still gets the warning.
      const [holder, mark] = await refusal.send(() =>
        Promise.all([soleHolder(provider, key), readMark(provider, key).catch(ignoreUnlessRetryable)]),
      );
      if (mark !== undefined && !this.#hasEndedRun && this.#mayReplace(mark, periodMs)) {
        this.#hasEndedRun = true;
        await endFinishedRun(refusal, mark, this.#calledAt + Math.min(maxReleaseWaitMs, periodMs / 2));
        return true;
      }
      if (holder !== undefined) this.#warnIfBlocked(refusal, holder, mark, periodMs);
    } catch (error) {
      // The backend has refused the lock, so the call is skipped whatever went wrong afterwards.
      if (this.#hasEndedRun || isRetryable(error)) {
        const what = `"${key}" was skipped, and dlock could not check or replace the run that holds its lock`;
        refusal.warn({ code: "JOB_BLOCKED", message: `${what}: ${messageOf(error)}`, key, error });
      }
    }
    return false;
  }

  /** True if the run's lock would have expired by the time of this call, had it been taken with the options of this call. */
  #mayReplace({ since, until, isStrict }: FinishedMark, periodMs: number): boolean {
    const { tick, atLeast, hasNext } = this.#terms;
    if (isStrict || this.#calledAt >= until || this.#calledAt - since < Math.max(tick, atLeast)) return false;
    // The time until `next` is also short for a call that comes late in the same tick. But that lock expires before `next`.
    return !hasNext || until - markLatencyMs > this.#calledAt + periodMs;
  }

  #warnIfBlocked(refusal: Refusal, holder: HolderStatus, mark: FinishedMark | undefined, periodMs: number): void {
    const { ttl, hasNext } = this.#terms;
    const leaseToken = mark?.leaseToken ?? holder.fencingToken;
    const run = holder.tokenMayDiffer || leaseToken === holder.fencingToken ? mark : undefined;
    const blockedMs = run === undefined ? holder.expiresIn : run.until - monotonicNow();
    // A job that is still running renews its lease for a ttl, which may be longer than the period.
    const usualMs = run === undefined ? Math.max(periodMs, ttl) : periodMs;
    // A lock that ends with its process has no known end, so only its age shows that it has outlasted a tick.
    const heldMs = blockedMs === undefined ? Date.now() - (holder.since ?? Date.now()) : 0;
    const ageMs = run === undefined ? heldMs : this.#calledAt - run.since;
    const blocksNextTick = (blockedMs ?? heldMs) > usualMs;
    const isOfEarlierTick = hasNext && ageMs > sameTickMs;
    if (!blocksNextTick && !isOfEarlierTick) return;
    const { key } = refusal;
    const hasEnd = blockedMs !== undefined && Number.isFinite(blockedMs);
    const blocked = hasEnd ? `for ${readableDuration(blockedMs)}` : "until its lock is released";
    const nextTick = blocksNextTick ? `, although its next tick is in ${readableDuration(periodMs)}` : "";
    const what = `"${key}" was skipped and stays blocked ${blocked}${nextTick}.`;
    refusal.warn({ code: "JOB_BLOCKED", message: `${what} ${explain(holder, run)}`, key });
  }
}

function explain({ owner, fencingToken }: HolderStatus, run: FinishedMark | undefined): string {
  if (run === undefined) {
    const advice = `If that run is over, release its lock by force (token ${fencingToken}).`;
    return `${JSON.stringify(owner)} holds the lock, and has not marked it as finished. ${advice}`;
  }
  const ran = `${JSON.stringify(owner)} ran it ${readableDuration(monotonicNow() - run.since)} ago`;
  if (run.isStrict) return `${ran}, with an explicit atLeast. Use runNow to run it anyway.`;
  return `${ran}. Check the next run that your scheduler reports (node-cron before 4.3.0 reports wrong ones), or use runNow.`;
}

function ignoreUnlessRetryable(error: unknown): undefined {
  if (isRetryable(error)) throw error;
  return undefined;
}
