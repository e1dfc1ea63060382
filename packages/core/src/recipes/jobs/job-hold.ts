import { sharedByCopies } from "../../copies/shared.js";
import type { Hold } from "../../engine/holds/hold.js";

const tickEnds = sharedByCopies("tickEnds", new WeakMap<Hold, number | undefined>());

/** For the lock of a job, returns the monotonic time until which it must keep other instances from running the job. */
export function tickEndOf(hold: Hold): number | undefined {
  return tickEnds.get(hold);
}

export function setTickEnd(hold: Hold, until: number | undefined): void {
  tickEnds.set(hold, until);
}

/** True while this process keeps the lock of an overdue run, which is not a lease, for the rest of its tick. */
export function isKeptForTick(hold: Hold): boolean {
  return hold.isKeptAfterLoss && !hold.hasEnded;
}
