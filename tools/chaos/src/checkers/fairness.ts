import { byKey, conflict, type Hold } from "../history/hold.js";
import { during } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";

/**
 * Finds waiters that were overtaken by an attempt that started after they had joined the queue. Attempts during or
 * shortly after a fault are ignored, because the fault may have removed their queue entries.
 */
export function fairness(run: ObservedRun): readonly Violation[] {
  if (run.guarantees.order !== "fifo") return [];
  const listening = listeningSince(run);
  const calm = run.holds.filter(
    (hold) => hold.alone && !during(run.incidents, hold.invoked, endOf(hold), run.recovery),
  );
  const check = (waiter: Hold, holds: readonly Hold[], most: number): readonly Violation[] =>
    waiter.waits === undefined
      ? []
      : overtaken(waiter, Math.max(waiter.waits, listening.get(waiter.proc) ?? 0), holds, most);
  const { localHandoffs } = run;
  if (localHandoffs === undefined) {
    return byKey(calm).flatMap((holds) => holds.flatMap((waiter) => check(waiter, holds, 0)));
  }
  // With hand-offs, another process may both hold the lock and have a queue entry ahead of the waiter. Each of the two
  // allows one hold plus `localHandoffs` more.
  const most = 2 * (localHandoffs + 1);
  return byKey(run.holds).flatMap((holds) =>
    holds.filter((hold) => calm.includes(hold)).flatMap((waiter) => check(waiter, holds, most)),
  );
}

/** Returns, for each process, the time from which it is certain to be subscribed to notifications. */
function listeningSince({ holds, untilListening = 0 }: ObservedRun): ReadonlyMap<string, number> {
  const since = new Map<string, number>();
  for (const { proc, waits = Number.POSITIVE_INFINITY } of holds) {
    since.set(proc, Math.min(since.get(proc) ?? Number.POSITIVE_INFINITY, waits + untilListening));
  }
  return since;
}

/** Returns a violation if a single process overtook the waiter more than `maxOvertakes` times. */
function overtaken(waiter: Hold, waits: number, holds: readonly Hold[], most: number): readonly Violation[] {
  const { id, key } = waiter;
  const past = holds.filter(
    (hold) => hold.invoked > waits && Number(hold.granted) < endOf(waiter) && conflict(hold, waiter),
  );
  const [first] = past;
  if (!first || past.every(({ proc }) => past.filter((other) => other.proc === proc).length <= most)) return [];
  const what = `${id}, in the queue since ${waits.toFixed(3)}, was overtaken by ${past.map((hold) => hold.id).join(", ")}`;
  return [{ checker: "fairness", key, at: Number(first.granted), what, holds: [id, first.id], announced: false }];
}

function endOf({ resolved, refused, waitEnds }: Hold): number {
  return resolved ?? Math.min(refused ?? Number.POSITIVE_INFINITY, waitEnds);
}
