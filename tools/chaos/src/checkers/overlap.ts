import { byKey, claimedUntil, conflict, type Held } from "../history/hold.js";
import { mayBeForgotten, type ObservedRun, type Violation, wasCutOff } from "../history/observed-run.js";

/** Finds locks that two holders claimed at the same time though they exclude each other. */
export function overlap(run: ObservedRun): readonly Violation[] {
  return byKey(run.held).flatMap((held) => overlaps(run, held));
}

function overlaps(run: ObservedRun, held: readonly Held[]): readonly Violation[] {
  const found: Violation[] = [];
  let present: Held[] = [];
  for (const hold of held) {
    const at = hold.granted;
    present = present.filter((other) => claimedUntil(other) > at);
    if (claimedUntil(hold) <= at) continue;
    const crowd = present.filter((other) => conflict(hold, other));
    if (hold.limit > 1 && present.length >= hold.limit) crowd.push(...present);
    if (crowd.length > 0) {
      const others = crowd.map((other) => `${other.id} up to ${claimedUntil(other).toFixed(3)}`);
      found.push({
        checker: "overlap",
        key: hold.key,
        at,
        what: `${hold.id} holds from ${at.toFixed(3)} on, and so does ${others.join(", ")}`,
        holds: [hold.id, ...crowd.map(({ id }) => id)],
        announced:
          mayBeForgotten(run, Math.min(...crowd.map(({ invoked }) => invoked)), at) ||
          crowd.every((other) => wasCutOff(run, other, at)),
      });
    }
    present.push(hold);
  }
  return found;
}
