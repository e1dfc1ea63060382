import { byKey, conflict, endedAt, type Held } from "../history/hold.js";
import { mayBeForgotten, type ObservedRun, type Violation, wasCutOff } from "../history/observed-run.js";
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
      return losersTo(next, unaware).map((loser) => lateNoticeViolation(run, loser, next));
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
    .slice(0, Math.max(0, active.length - next.limit + 1));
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

function lateNoticeViolation(run: ObservedRun, loser: Held, next: Held): Violation {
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
    announced: mayBeForgotten(run, loser.invokedAt, next.grantedAt) || wasCutOff(run, loser, next.grantedAt),
  };
}
