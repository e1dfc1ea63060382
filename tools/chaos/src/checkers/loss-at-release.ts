import { byKey, type Held } from "../history/hold.js";
import { isNearFault } from "../history/incident.js";
import { mayBeForgotten, mayBeGoneAt, type ObservedRun, type Violation } from "../history/observed-run.js";

/** Core waits at least this long before it repeats a release, so a faster one was a single request. */
const minRetryDelayMs = 5;

/** Finds releases that reported the loss of a hold that nothing can have removed. No network fault or stall excuses one. */
export function falseAlarms(run: ObservedRun): readonly Violation[] {
  return run.holds.flatMap((hold) => {
    const { id, key, releaseOutcome, wasForced, releasedAt: at } = hold;
    if (releaseOutcome !== "lost" || at === undefined || wasForced) return [];
    if (mayBeGoneAt(run, hold, at)) return [];
    const what = `the release of ${id} reported a loss, without a forced release or a loss of data to explain it`;
    return [{ checker: "false-alarm", key, at, what, holds: [id], announced: false }];
  });
}

/** Finds single, timely releases that succeeded although a rival had got the lock before them. */
export function missedLosses(run: ObservedRun): readonly Violation[] {
  if (!run.provesLosses) return [];
  // Unlike `run.held`, this includes the holds that were evicted before their first check.
  const granted = run.holds.filter((hold): hold is Held => hold.grantedAt !== undefined);
  return byKey(granted).flatMap((ofKey) => ofKey.flatMap((hold) => missedLoss(run, hold, ofKey) ?? []));
}

function missedLoss(run: ObservedRun, hold: Held, ofKey: readonly Held[]): Violation | undefined {
  const { id, key, token, releaseStartedAt: sentAt, releasedAt: at } = hold;
  if (hold.releaseOutcome !== "ok" || token === undefined || sentAt === undefined || at === undefined) return undefined;
  const isSoleHolder = hold.mode === "exclusive" && hold.limit === 1 && hold.downgradedAt === undefined;
  const isSingle = at - sentAt < minRetryDelayMs && !isNearFault(run.incidents, sentAt, at, 0);
  if (!isSoleHolder || !isSingle || at >= hold.certainUntil) return undefined;
  const rival = ofKey.findLast(
    (other) => other.grantedAt > hold.grantedAt && other.grantedAt < sentAt && (other.token ?? 0n) > token,
  );
  // A later loss of data removes the rival's trace too.
  if (rival === undefined || mayBeForgotten(run, rival.invokedAt, at)) return undefined;
  const what = `the release of ${id} succeeded, although ${rival.id} had got the lock before it`;
  return { checker: "missed-loss", key, at, what, holds: [id, rival.id], announced: false };
}
