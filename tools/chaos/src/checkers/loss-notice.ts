import { byKey, conflict, type Held } from "../history/hold.js";
import { mayBeForgotten, type ObservedRun, type Violation, wasCutOff } from "../history/observed-run.js";
import { type Stall, stallsOf } from "../history/stalls.js";

/** Time in ms by which two timers in one iteration of the event loop may differ. Near the end of a hold, a stall may be too short to be noticed by this much. */
const timerDelay = 10;

/** Finds holders that learned of their loss after the next holder had got the lock, although their event loop ran. */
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

/** Returns the holders that cannot keep the lock beside `next`. With a semaphore these are the ones whose time ended first. */
function losersTo(next: Held, present: readonly Held[]): readonly Held[] {
  if (next.limit === 1) return present.filter((hold) => conflict(hold, next));
  return present
    .toSorted((one, other) => one.certain - other.certain)
    .slice(0, Math.max(0, present.length - next.limit + 1));
}

/** Returns the time at which the hold ended for its holder: it learned of the loss, released the lock or was killed. */
function over({ lossToldAt, releaseStarted, died }: Held): number {
  return Math.min(...[lossToldAt, releaseStarted, died].map((at) => at ?? Number.POSITIVE_INFINITY));
}

/**
 * Returns the time by which the holder must know of its loss: at once, or right after a stall that covers this moment, and after a further
 * stall that follows it.
 */
function dueBy(stalls: readonly Stall[], granted: number): number {
  let due = granted;
  for (const { from, to } of stalls) if (from <= due && to >= due - timerDelay) due = Math.max(due, to + timerDelay);
  return due;
}

function late(run: ObservedRun, loser: Held, next: Held): Violation {
  const when = loser.lossToldAt === undefined ? "never" : `${(loser.lossToldAt - next.granted).toFixed(3)} ms after it`;
  return {
    checker: "loss-notice",
    key: next.key,
    at: next.granted,
    what: `${next.id} was granted the lock of ${loser.id}, who learned of it ${when}`,
    holds: [loser.id, next.id],
    announced: mayBeForgotten(run, loser.invoked, next.granted) || wasCutOff(run, loser, next.granted),
  };
}
