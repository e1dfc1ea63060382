import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";

export interface VoteCount {
  readonly yes: number;
  readonly no: number;
  /** The errors of the members that failed or have not responded yet, keyed by the index of their vote. */
  readonly failed: ReadonlyMap<number, unknown>;
}

/** Allows for one iteration of a busy event loop. */
const graceMarginMs = 5;

/**
 * Call this when a majority has just responded to requests sent at `since`. Returns the monotonic time until which to
 * wait for the slower members: as long again as the majority took, plus a small margin.
 */
function graceDeadline(since: number): number {
  return monotonicNow() * 2 - since + graceMarginMs;
}

/**
 * Counts the members' votes. Resolves when all members have voted, or after a short grace period once it is certain
 * whether `needed` of them vote yes. The grace period lets slightly slower members take part, without letting an
 * unresponsive member hold up the result. `since` is the monotonic time at which the requests were sent. Never rejects.
 *
 * The grace period also begins once `needed` members have voted, even if they disagree, if `isDispensable` is true at
 * the index of every missing vote.
 */
export function countVotes(
  votes: readonly Promise<boolean>[],
  needed: number,
  since: number = monotonicNow(),
  isDispensable: readonly boolean[] = [],
): Promise<VoteCount> {
  return new Promise((resolve) => {
    const counts = { yes: 0, no: 0 };
    const failed = new Map<number, unknown>();
    const pending = new Set(votes.keys());
    let isDecided = false;
    const end = (): void => {
      timer.clear();
      for (const index of pending) failed.set(index, new Error("no answer yet"));
      // Return copies, because late responses still update the originals.
      resolve({ ...counts, failed: new Map([...failed].sort(([a], [b]) => a - b)) });
    };
    const timer = new DeadlineTimer(end, { background: false });
    const check = (): void => {
      const isCertain = counts.yes >= needed || counts.no > votes.length - needed;
      const isSplit = !isCertain && counts.yes + counts.no >= needed;
      const canStop = isCertain || (isSplit && [...pending].every((index) => isDispensable[index]));
      if (pending.size === 0) {
        end();
      } else if (!isDecided && canStop) {
        isDecided = true;
        timer.set(graceDeadline(since));
      }
    };
    for (const [index, vote] of votes.entries()) {
      const onResponse = (): void => {
        pending.delete(index);
        check();
      };
      vote.then(
        (yes) => {
          counts[yes ? "yes" : "no"] += 1;
          onResponse();
        },
        (error: unknown) => {
          failed.set(index, error);
          onResponse();
        },
      );
    }
    check();
  });
}
