import { byKey, conflict, endedAt, type Held, largestLimit } from "../history/hold.js";
import { confirmedAt, maxTtlOf, type ObservedRun, type Violation, wasCutOff } from "../history/observed-run.js";
import { checkDeadline, forbidsOverlap } from "../history/promises.js";
import { type Stall, stallsOf } from "../history/stalls.js";

/**
 * How far apart two timers in the same event loop iteration may fire. Near the end of a hold, a stall of up to this
 * length may also go unrecorded.
 */
const timerJitterMs = 10;

/** Finds holders that noticed their loss only after the next grant, although their event loop was running. */
export function lossNotice(run: ObservedRun): readonly Violation[] {
  const stalls = stallsOf(run);
  return byKey(run.held).flatMap((held) => {
    let active: readonly Held[] = [];
    return held.flatMap((next) => {
      active = active.filter((hold) => endedAt(hold) > next.grantedAt);
      const unaware = active.filter(
        (hold) => endedAt(hold) > noticeDeadline(stalls.get(hold.proc) ?? [], next.grantedAt),
      );
      active = [...active, next];
      // A fault does not remove the permits in the order of their expiry, so any of them can have made room.
      const permits = next.limit > 1 ? unaware : [];
      return losersTo(next, unaware).map((loser) => lateNoticeViolation(run, loser, next, permits));
    });
  });
}

/**
 * Returns the holders that must have lost the lock for `next` to get it. For a semaphore, these are the holders whose
 * leases expired first.
 */
function losersTo(next: Held, active: readonly Held[]): readonly Held[] {
  if (next.limit === 1) return active.filter((hold) => conflict(hold, next));
  return active
    .toSorted((a, b) => a.certainUntil - b.certainUntil)
    .slice(0, Math.max(0, active.length - largestLimit([next, ...active]) + 1));
}

/**
 * Returns the time by which the former holder must have noticed its loss. That is the time of the next grant, unless
 * the holder was stalled then. In that case, it is just after the stall and any stalls that directly follow it.
 */
function noticeDeadline(stalls: readonly Stall[], grantedAt: number): number {
  let deadline = grantedAt;
  for (const { from, to } of stalls) {
    if (from <= deadline && to >= deadline - timerJitterMs) deadline = Math.max(deadline, to + timerJitterMs);
  }
  return deadline;
}

function lateNoticeViolation(run: ObservedRun, loser: Held, next: Held, permits: readonly Held[]): Violation {
  const reaction =
    loser.lossNoticedAt === undefined
      ? "never noticed the loss"
      : `noticed the loss ${(loser.lossNoticedAt - next.grantedAt).toFixed(3)} ms later`;
  return {
    checker: "loss-notice",
    key: next.key,
    at: next.grantedAt,
    what: `${next.id} was granted the lock of ${loser.id}, which ${reaction}`,
    holds: [loser.id, next.id],
    // The backend may have granted `next` first, if its holder was late with its first check.
    announced:
      [loser, next, ...permits].some((hold) =>
        wasForgottenAndTold(run, hold, hold === next ? loser : next, next.grantedAt),
      ) || wasCutOff(run, loser, next.grantedAt),
  };
}

/**
 * Returns true if a fault may have removed the hold before `at`, and the hold ended in time afterwards. No renewal can
 * succeed once the fault is over, so the holder must know of its loss one ttl later, or sooner if that is promised.
 */
function wasForgottenAndTold(run: ObservedRun, hold: Held, rival: Held, at: number): boolean {
  const stalls = stallsOf(run).get(hold.proc) ?? [];
  return run.incidents.some((incident) => {
    const { fault, startedAt, healedAt } = incident;
    if (!run.forgettingFaults.includes(fault) || startedAt > at || healedAt < confirmedAt(run, hold, at)) return false;
    if (forbidsOverlap(run, incident, hold, [rival], at)) return false;
    // A permit that has expired only by a wrong clock is valid again once that clock is corrected.
    if (hold.limit > 1 && run.clockMovingFaults.includes(fault)) return true;
    const dueAt = Math.min(healedAt + maxTtlOf(run, hold), checkDeadline(run, incident, hold));
    return endedAt(hold) <= noticeDeadline(stalls, Math.max(at, dueAt));
  });
}
