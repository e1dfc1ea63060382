import { byKey, conflict, type Hold } from "../history/hold.js";
import { isNearFault } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";

/**
 * Finds waiters that were overtaken by an attempt that started after they had joined the queue. Attempts during or
 * shortly after a fault are ignored, because the fault may have removed their queue entries.
 */
export function fairness(run: ObservedRun): readonly Violation[] {
  if (run.guarantees.order !== "fifo") return [];
  const subscribed = subscribedSince(run);
  const undisturbed = run.holds.filter(
    (hold) =>
      hold.hasOwnQueueEntry &&
      !hold.wasForced &&
      !isNearFault(run.incidents, hold.invokedAt, endOf(hold), run.maxRecoveryMs),
  );
  const check = (waiter: Hold, holds: readonly Hold[], maxOvertakes: number): readonly Violation[] =>
    waiter.waitingSince === undefined
      ? []
      : checkOvertaking(waiter, Math.max(waiter.waitingSince, subscribed.get(waiter.proc) ?? 0), holds, maxOvertakes);
  const { localHandoffs } = run;
  if (localHandoffs === undefined) {
    return byKey(undisturbed).flatMap((holds) => holds.flatMap((waiter) => check(waiter, holds, 0)));
  }
  // With hand-offs, another process may both hold the lock and have a queue entry ahead of the waiter. Each of the two
  // allows one hold plus `localHandoffs` more.
  const maxOvertakes = 2 * (localHandoffs + 1);
  return byKey(run.holds).flatMap((holds) =>
    holds.filter((hold) => undisturbed.includes(hold)).flatMap((waiter) => check(waiter, holds, maxOvertakes)),
  );
}

/** Returns, for each process, the time from which it is certain to be subscribed to notifications. */
function subscribedSince({ holds, maxSubscribeMs = 0 }: ObservedRun): ReadonlyMap<string, number> {
  const since = new Map<string, number>();
  for (const { proc, waitingSince = Number.POSITIVE_INFINITY } of holds) {
    since.set(proc, Math.min(since.get(proc) ?? Number.POSITIVE_INFINITY, waitingSince + maxSubscribeMs));
  }
  return since;
}

/** Returns a violation if a single process overtook the waiter more than `maxOvertakes` times. */
function checkOvertaking(
  waiter: Hold,
  waitingSince: number,
  holds: readonly Hold[],
  maxOvertakes: number,
): readonly Violation[] {
  const { id, key } = waiter;
  const overtakers = holds.filter(
    (hold) => hold.invokedAt > waitingSince && Number(hold.grantedAt) < endOf(waiter) && conflict(hold, waiter),
  );
  const [first] = overtakers;
  if (
    !first ||
    overtakers.every(({ proc }) => overtakers.filter((other) => other.proc === proc).length <= maxOvertakes)
  ) {
    return [];
  }
  const what = `${id}, in the queue since ${waitingSince.toFixed(3)}, was overtaken by ${overtakers.map((hold) => hold.id).join(", ")}`;
  return [{ checker: "fairness", key, at: Number(first.grantedAt), what, holds: [id, first.id], announced: false }];
}

function endOf({ resolvedAt, failedAt, waitDeadline }: Hold): number {
  return resolvedAt ?? Math.min(failedAt ?? Number.POSITIVE_INFINITY, waitDeadline);
}
