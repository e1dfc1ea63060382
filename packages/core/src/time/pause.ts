// No timer fires while a process stands still, as at a breakpoint. A timeout that is noticed long after its deadline
// therefore shows a pause, and says nothing about the backend or the holder.
import { sharedByCopies } from "../copies/shared.js";
import { isLockError } from "../errors/classify.js";
import { fieldOf } from "../errors/thrown-values.js";
import { monotonicNow } from "./clock.js";

/** The timers of a busy process are often this late. */
const maxOrdinaryLagMs = 100;
const maxCauseDepth = 5;
export const pauseText = "this process was paused or its event loop was blocked";

const pauses = sharedByCopies("pauses", new WeakMap<Error, number>());

/** True if a timer for this deadline would have fired long ago in a running process. */
export function isLongOverdue(deadline: number): boolean {
  return Number.isFinite(deadline) && monotonicNow() - deadline > maxOrdinaryLagMs;
}

/** Records a pause if the error, which ends a wait, comes long after that wait's deadline. Returns the error. */
export function notePause<Failure>(error: Failure, deadline: number): Failure {
  if (isLongOverdue(deadline) && isLockError(error)) pauses.set(error, monotonicNow() - deadline);
  return error;
}

/** Returns the least length of the pause behind an error or one of its causes, in milliseconds. */
export function pauseBehind(error: unknown, depth = 0): number | undefined {
  if (!isLockError(error) || depth > maxCauseDepth) return undefined;
  return pauses.get(error) ?? pauseBehind(fieldOf(error, "cause"), depth + 1);
}
