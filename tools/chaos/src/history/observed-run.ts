import type { Guarantees } from "@dlock/core";
import type { Event } from "./event.js";
import { type Held, heldOf, type Hold, holdsOf, isLongHeldKey, longHoldTtlMs } from "./hold.js";
import { type Incident, incidentsOf, type LossPromise } from "./incident.js";
import { stalledBetween, stallsOf } from "./stalls.js";

/** A history, prepared for the checkers. */
export interface ObservedRun extends RunConditions {
  readonly events: readonly Event[];
  readonly holds: readonly Hold[];
  /** The holds that a check found certain, in the order of their grants. */
  readonly held: readonly Held[];
  readonly incidents: readonly Incident[];
}

/** The guarantees and time limits that the checkers apply to a run. */
export interface RunConditions {
  readonly guarantees: Pick<Guarantees, "order" | "fencing" | "alive"> & Partial<Guarantees>;
  readonly ttl: number;
  readonly maxRecoveryMs: number;
  /** How long a dead waiter may delay the waiters behind it. */
  readonly deadWaiterDelayMs: number;
  /** How many consecutive hand-offs a process may make while other processes wait. By default, there are none. */
  readonly localHandoffs?: number | undefined;
  /** True for a quorum or a migration, whose token is the largest of several counters. */
  readonly combinesCounters?: true | undefined;
  /** True if the first release of an exclusive lock always shows whether a rival has had it. */
  readonly provesLosses?: boolean | undefined;
  /** How long after its first wait a process is certain to get queue entries for its claims. The default is 0. */
  readonly maxSubscribeMs?: number | undefined;
  /** The names of the faults after which the backend may forget acknowledged holds. */
  readonly forgettingFaults: readonly string[];
  /** What holds in spite of such a fault, by its name. */
  readonly lossPromises?: Readonly<Record<string, LossPromise | undefined>> | undefined;
  /** The names of the faults that delete the last fencing tokens. */
  readonly tokenLosingFaults: readonly string[];
  readonly clockMovingFaults: readonly string[];
  /** The names of the faults that close connections. */
  readonly disconnectingFaults: readonly string[];
  /** The names of the faults that close connections only when they are healed. */
  readonly disconnectingOnHealFaults: readonly string[];
  /** The names of the faults during which sessions do not expire. Session timeouts restart after such a fault. */
  readonly sessionPausingFaults: readonly string[];
  /** The names of the faults under which no automatically renewed hold may be lost. */
  readonly holdKeepingFaults: readonly string[];
}

/** A violation that a checker found. It is written to `violations.json`. */
export interface Violation {
  readonly checker: string;
  readonly key: string;
  readonly at: number;
  readonly what: string;
  /** The names of the attempts that were involved. Search the history for them to see what happened. */
  readonly holds: readonly string[];
  /** True if the guarantees allow the violation, for example after a fault that lets the backend forget holds. */
  readonly announced: boolean;
}

/** Finds violations of one kind in a run. */
export type Checker = (run: ObservedRun) => readonly Violation[];

/** Prepares the events of a run for the checkers. */
export function observedRun(events: readonly Event[], conditions: RunConditions): ObservedRun {
  const holds = holdsOf(events);
  return { ...conditions, events, holds, held: heldOf(holds), incidents: incidentsOf(events) };
}

/** How much later than the server a holder may notice that its connection has closed. */
const maxNoticeDelayMs = 100;

/** Returns true if the holder's connection was closed, and the holder noticed that shortly after the next grant. */
export function wasCutOff(
  run: ObservedRun,
  { proc, grantedAt, lossNoticedAt, releaseStartedAt }: Held,
  nextGrantAt: number,
): boolean {
  const { incidents, disconnectingFaults, disconnectingOnHealFaults, guarantees } = run;
  const endedAt = Math.min(lossNoticedAt ?? Number.POSITIVE_INFINITY, releaseStartedAt ?? Number.POSITIVE_INFINITY);
  if (guarantees.alive !== "connection") return false;
  // A stalled process cannot notice anything, so its stalls do not count towards the delay.
  const stalls = stallsOf(run).get(proc) ?? [];
  const isSoonAfter = (from: number, to: number): boolean =>
    to - stalledBetween(stalls, from, to) <= from + maxNoticeDelayMs;
  if (!isSoonAfter(nextGrantAt, endedAt)) return false;
  return incidents.some(({ fault, startedAt, healedAt, spared }) => {
    // A holder can read its grant after the fault, but before it reads that its connection has closed.
    const mayPrecedeClose = healedAt >= grantedAt || isSoonAfter(healedAt, grantedAt);
    if (!mayPrecedeClose || spared?.includes(proc)) return false;
    if (disconnectingFaults.includes(fault)) return startedAt <= nextGrantAt;
    // The nemesis records the end of a fault slightly after it happens.
    return disconnectingOnHealFaults.includes(fault) && healedAt - maxNoticeDelayMs <= nextGrantAt;
  });
}

/** Returns true if a fault between `from` and `to` may have made the backend forget a hold. */
export function mayBeForgotten({ incidents, forgettingFaults }: ObservedRun, from: number, to: number): boolean {
  return incidents.some(
    ({ fault, startedAt, healedAt }) => forgettingFaults.includes(fault) && startedAt <= to && healedAt >= from,
  );
}

/** Returns the longest ttl that the hold has had. */
export function maxTtlOf({ ttl }: ObservedRun, { key, extendedTtl = 0 }: Hold): number {
  return Math.max(isLongHeldKey(key) ? longHoldTtlMs : ttl, extendedTtl);
}

/** Returns the earliest time at which the backend can have granted the hold's claim, or confirmed it for a hand-off. */
export function earliestGrantOf({ localHandoffs, ttl }: ObservedRun, { hasOwnQueueEntry, invokedAt }: Hold): number {
  // A hand-off asks no server, so it can pass on a claim that was forgotten before the call began.
  return localHandoffs && !hasOwnQueueEntry ? invokedAt - ttl : invokedAt;
}

/**
 * Returns the last time before `at` at which the backend is known to have had the hold. A lease that is certain until
 * some time was granted or renewed at most one ttl earlier. A session can be confirmed without its locks.
 */
export function confirmedAt(run: ObservedRun, hold: Hold, at: number): number {
  const earliestGrant = earliestGrantOf(run, hold);
  if (run.guarantees.alive !== "lease") return earliestGrant;
  const checks = hold.checks.filter(({ ts }) => ts <= at);
  return Math.max(earliestGrant, ...checks.map(({ until }) => until - maxTtlOf(run, hold)));
}

/** Returns true if a fault may have removed the hold between its last confirmation and `at`. */
export function mayBeGoneAt(run: ObservedRun, hold: Hold, at: number): boolean {
  return mayBeForgotten(run, confirmedAt(run, hold, at), at);
}

/** The result of a campaign. */
export interface Outcome {
  readonly run: ObservedRun;
  readonly violations: readonly Violation[];
}
