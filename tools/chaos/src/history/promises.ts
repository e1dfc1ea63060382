import type { Held } from "./hold.js";
import type { Incident } from "./incident.js";
import type { ObservedRun } from "./observed-run.js";
import { stalledBetween, stallsOf } from "./stalls.js";

/** A holder tries to reconnect once a second. The rest is for its round trips. */
const reconnectAndCheckMs = 2_000;
/** How long the other processes wait for that. */
const pauseMs = 2_000;
/** A holder that stalls for longer than this may miss the pause. */
const maxStallMs = 500;

/** Returns true if the fault is no excuse for `loser` to be unaware of its loss at `at`, when `rivals` had the lock. */
export function forbidsOverlap(
  run: ObservedRun,
  incident: Incident,
  loser: Held,
  rivals: readonly Held[],
  at: number,
): boolean {
  const promise = run.lossPromises?.[incident.fault];
  if (promise === "one-holder") return true;
  if (promise !== "told-first" || !loser.renews || isFollowedByOtherFault(run, incident, at)) return false;
  const knewServer = ({ proc }: Held): boolean =>
    run.held.some((hold) => hold.proc === proc && hold.grantedAt < incident.startedAt);
  const stalls = stallsOf(run).get(loser.proc) ?? [];
  return rivals.every(knewServer) && stalledBetween(stalls, at - pauseMs, at) <= maxStallMs;
}

/** Returns the time by which a holder must have checked its lock after the fault, or `Infinity` without a promise. */
export function checkDeadline(run: ObservedRun, incident: Incident, hold: Held): number {
  const { fault, healedAt } = incident;
  const stalls = stallsOf(run).get(hold.proc) ?? [];
  const dueAt = healedAt + reconnectAndCheckMs;
  const deadline = dueAt + stalledBetween(stalls, healedAt, dueAt);
  const isPromised = run.lossPromises?.[fault] !== undefined && hold.renews;
  // A further restart closes the connection again, and a link fault can hold up the check.
  const isDisturbed = run.incidents.some(({ id, startedAt }) => id > incident.id && startedAt <= deadline);
  return isPromised && !isDisturbed ? deadline : Number.POSITIVE_INFINITY;
}

function isFollowedByOtherFault({ incidents }: ObservedRun, { id, fault }: Incident, until: number): boolean {
  return incidents.some((other) => other.id > id && other.fault !== fault && other.startedAt <= until);
}
