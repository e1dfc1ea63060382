import { byKey, conflict, type Hold } from "../history/hold.js";
import { during } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";

/**
 * Finds waiters that were overtaken by somebody who came after they were in the queue. Waiters near a fault are left out, because it may
 * have cost them their place in the queue.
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
  if (localHandoffs === undefined) return byKey(calm).flatMap((holds) => holds.flatMap((one) => check(one, holds, 0)));
  // A process that hands the lock on may have it, and a place in the queue before the waiter: each is good for so many holds more.
  const most = 2 * (localHandoffs + 1);
  return byKey(run.holds).flatMap((holds) =>
    holds.filter((hold) => calm.includes(hold)).flatMap((one) => check(one, holds, most)),
  );
}

/** Returns the time from which on each process is sure to listen. */
function listeningSince({ holds, untilListening = 0 }: ObservedRun): ReadonlyMap<string, number> {
  const since = new Map<string, number>();
  for (const { proc, waits = Number.POSITIVE_INFINITY } of holds) {
    since.set(proc, Math.min(since.get(proc) ?? Number.POSITIVE_INFINITY, waits + untilListening));
  }
  return since;
}

/** `waits`: since when the waiter has its place. `most`: the number of times that one process may overtake it. */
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
