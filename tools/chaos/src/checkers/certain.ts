import { forcedReleasesOf } from "../history/forced-release.js";
import { claimedUntil } from "../history/hold.js";
import { mayBeForgotten, type ObservedRun, type Violation, wasCutOff } from "../history/observed-run.js";

/** Finds calls of `forceRelease` that reported `certain: true` while the holder still considered the lock its own. */
export function certain(run: ObservedRun): readonly Violation[] {
  return forcedReleasesOf(run.events).flatMap(({ key, token, endedAt, isCertain }) => {
    const hold = run.held.find((candidate) => candidate.key === key && candidate.token === token);
    if (!isCertain || hold === undefined || claimedUntil(hold) <= endedAt) return [];
    const what = `forceRelease was certain ${(claimedUntil(hold) - endedAt).toFixed(3)} ms before ${hold.id} had ended`;
    const announced = mayBeForgotten(run, hold.invokedAt, endedAt) || wasCutOff(run, hold, endedAt);
    return [{ checker: "certain", key, at: endedAt, what, holds: [hold.id], announced }];
  });
}
