import { byKey, conflict, type Held } from "../history/hold.js";
import { mayBeForgotten, type ObservedRun, type Violation, wasCutOff } from "../history/observed-run.js";
import { type Stall, stallsOf } from "../history/stalls.js";

/**
 * How far apart two timers in the same event loop iteration may fire. Near the end of a hold, a stall of up to this
 * length may also go unrecorded.
 */
const timerDelay = 10;

/** Finds holders that noticed their loss only after the next grant, although their event loop was running. */
export function lossNotice(run: ObservedRun): readonly Violation[] {
  const stalls = stallsOf(run);
  return byKey(run.held).flatMap((held) => {
    let present: readonly Held[] = [];
    return held.flatMap((next) => {
      present = present.filter((hold) => over(hold) > next.granted);
      const unaware = present.filter((hold) => over(hold) > dueBy(stalls.get(hold.proc) ?? [], next.granted));
      present = [...present, next];
      return losersTo(next, unaware).map((loser) => late(run, loser, next));
    });
  });
}

/**
 * Returns the holders that must have lost the lock for `next` to get it. For a semaphore, these are the holders whose
 * leases expired first.
 */
function losersTo(next: Held, present: readonly Held[]): readonly Held[] {
  if (next.limit === 1) return present.filter((hold) => conflict(hold, next));
  return present
    .toSorted((one, other) => one.certain - other.certain)
    .slice(0, Math.max(0, present.length - next.limit + 1));
}

/** Returns when the holder noticed its loss, started to release the lock, or was killed. */
function over({ lossToldAt, releaseStarted, died }: Held): number {
  return Math.min(...[lossToldAt, releaseStarted, died].map((at) => at ?? Number.POSITIVE_INFINITY));
}

/**
 * Returns the time by which the former holder must have noticed its loss. That is the time of the next grant, unless
 * the holder was stalled then. In that case, it is just after the stall and any stalls that directly follow it.
 */
function dueBy(stalls: readonly Stall[], granted: number): number {
  let due = granted;
  for (const { from, to } of stalls) {
    if (from <= due && to >= due - timerDelay) due = Math.max(due, to + timerDelay);
  }
  return due;
}

function late(run: ObservedRun, loser: Held, next: Held): Violation {
  const reaction =
    loser.lossToldAt === undefined
      ? "never noticed the loss"
      : `noticed the loss ${(loser.lossToldAt - next.granted).toFixed(3)} ms later`;
  return {
    checker: "loss-notice",
    key: next.key,
    at: next.granted,
    what: `${next.id} was granted the lock of ${loser.id}, which ${reaction}`,
    holds: [loser.id, next.id],
    announced: mayBeForgotten(run, loser.invoked, next.granted) || wasCutOff(run, loser, next.granted),
  };
}
