import { isNearFault } from "../history/incident.js";
import { mayBeForgotten, type ObservedRun, type Violation } from "../history/observed-run.js";
import { stalledBetween, stallsOf } from "../history/stalls.js";
import { type TickCall, tickCallsOf } from "../history/tick-call.js";
import { periodInTtls } from "../workers/activities/scheduler.js";

/** By default, a run keeps its lock for nine tenths of the period. */
const atLeastInTtls = 0.9 * periodInTtls;
/** Servers round their times, and timers can fire slightly early. */
const roundingMs = 5;

/** Finds runs of a job that began while an earlier run still had to keep the others out. */
export function repeatedTicks(run: ObservedRun): readonly Violation[] {
  const runs = tickCallsOf(run.events).flatMap(({ ranAt, ...call }) => (ranAt === undefined ? [] : { ...call, ranAt }));
  const inOrder = runs.toSorted((a, b) => a.ranAt - b.ranAt);
  return inOrder.flatMap(({ key, proc, tick, ranAt, invokedAt, lostAt }, index) => {
    const first = inOrder[index - 1];
    if (first === undefined) return [];
    // The order of the grants is unknown if a reply was slow.
    const since = Math.min(first.invokedAt, invokedAt);
    if (ranAt >= since + atLeastInTtls * run.ttl - roundingMs) return [];
    const what = `${proc} ran tick ${tick} only ${(ranAt - first.ranAt).toFixed(0)} ms after ${first.proc} ran tick ${first.tick}`;
    // A fault elsewhere is no excuse: one of the two workers must have lost its lock, and been told of that.
    const wasLost = Math.min(first.lostAt, lostAt) <= ranAt + run.maxRecoveryMs;
    const mayHaveEnded =
      run.guarantees.alive !== "lease" && wasLost && isNearFault(run.incidents, since, ranAt, run.ttl);
    const announced = mayHaveEnded || mayBeForgotten(run, since, ranAt);
    return [{ checker: "repeated-tick", key, at: ranAt, what, holds: [], announced }];
  });
}

/** Finds ticks that every process skipped without an error, although no other run could have kept one of them out. */
export function skippedTicks(run: ObservedRun): readonly Violation[] {
  const calls = tickCallsOf(run.events);
  const possibleHolders = calls.filter(({ outcome }) => outcome !== "skipped");
  const unexplained = calls.filter(
    (call) => !possibleHolders.some((holder) => holder.tick === call.tick || mayBlock(run, holder, call)),
  );
  const onePerTick = new Map(unexplained.map((call) => [call.tick, call]));
  return [...onePerTick.values()].map(({ key, proc, tick, invokedAt }) => {
    const what = `all processes skipped tick ${tick} without an error, although the lock was free for ${proc}`;
    return { checker: "skipped-tick", key, at: invokedAt, what, holds: [], announced: false };
  });
}

function mayBlock(run: ObservedRun, holder: TickCall, skipped: TickCall): boolean {
  if (holder.invokedAt > skipped.endedAt) return false;
  const lockedUntil = holder.endedAt + atLeastInTtls * run.ttl + roundingMs;
  if (skipped.invokedAt < lockedUntil) return true;

  const isLease = run.guarantees.alive === "lease";
  // Only the server's clock or older data can prolong a confirmed lease. Any fault can delay a request.
  const prolonging = [...run.clockMovingFaults, ...run.forgettingFaults];
  const isConfirmedLease = isLease && holder.outcome === "ok" && holder.endedAt - holder.invokedAt < run.ttl;
  const incidents = run.incidents.filter(
    ({ fault, startedAt }) => startedAt < lockedUntil + run.ttl && (!isConfirmedLease || prolonging.includes(fault)),
  );
  if (isNearFault(incidents, skipped.invokedAt, skipped.endedAt, run.maxRecoveryMs)) return true;
  // Without a lease, the holder has only a tenth of the period to release its lock before the next tick.
  if (isLease || skipped.invokedAt > lockedUntil + run.ttl) return false;
  const stalls = stallsOf(run);
  const releaseDueAt = holder.invokedAt + atLeastInTtls * run.ttl;
  return [holder.proc, "nemesis"].some(
    (proc) => stalledBetween(stalls.get(proc) ?? [], releaseDueAt, skipped.endedAt) > 0,
  );
}
