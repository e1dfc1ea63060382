import { forcedReleasesOf } from "../history/forced-release.js";
import { claimedUntil } from "../history/hold.js";
import { mayBeGoneAt, type ObservedRun, type Violation, wasCutOff } from "../history/observed-run.js";

/** Finds calls of `forceRelease` that reported `certain: true` while the holder still considered the lock its own. */
export function certain(run: ObservedRun): readonly Violation[] {
  return forcedReleasesOf(run.events).flatMap(({ key, token, owner, invokedAt, endedAt, isCertain, hasMatched }) => {
    const ofKey = run.held.filter((candidate) => candidate.key === key);
    // One backend of a migration can list a hold under another token than its holder has. The owner identifies only an
    // exclusive hold, because a reader or permit can exist beside a leftover of its own earlier attempt.
    const exclusive = ofKey.filter(({ mode, limit }) => mode === "exclusive" && limit === 1);
    const ofOwner = exclusive.find(({ id, grantedAt }) => hasMatched && id === owner && grantedAt < invokedAt);
    const hold = ofKey.find((candidate) => candidate.token === token) ?? ofOwner;
    if (!isCertain || hold === undefined || claimedUntil(hold) <= endedAt) return [];
    const what = `forceRelease was certain ${(claimedUntil(hold) - endedAt).toFixed(3)} ms before ${hold.id} had ended`;
    const announced = mayBeGoneAt(run, hold, endedAt) || wasCutOff(run, hold, endedAt);
    return [{ checker: "certain", key, at: endedAt, what, holds: [hold.id], announced }];
  });
}
