import type { Guarantees } from "@dlock/core";
import type { Event } from "./event.js";
import { type Held, heldOf, type Hold, holdsOf } from "./hold.js";
import { type Incident, incidentsOf } from "./incident.js";
import { stalledBetween, stallsOf } from "./stalls.js";

/** A history, prepared for the checkers. */
export interface ObservedRun extends RunConditions {
  readonly events: readonly Event[];
  readonly holds: readonly Hold[];
  /** Holds that were certain, in the order of their grants. */
  readonly held: readonly Held[];
  readonly incidents: readonly Incident[];
}

/** The guarantees and times by which a run is judged. */
export interface RunConditions {
  readonly guarantees: Pick<Guarantees, "order" | "fencing" | "alive">;
  readonly ttl: number;
  readonly recovery: number;
  /** Time in ms for which a dead waiter may delay the waiters behind it. */
  readonly deadWaiter: number;
  /** So many callers of one process may take a lock after one another, whoever waits in other processes; default: none. */
  readonly localHandoffs?: number | undefined;
  /** Time in ms from the first wait of a process until its claims are sure to get a place in the queue; default: 0. */
  readonly untilListening?: number | undefined;
  /** Names of the faults after which the backend may forget acknowledged holds. */
  readonly forgetting: readonly string[];
  /** Names of the faults that delete the last tokens, and of those that move the clock. */
  readonly losingTokens: readonly string[];
  readonly movingClock: readonly string[];
  /** Names of the faults that end connections. */
  readonly cutting: readonly string[];
  /** Names of the faults that end connections only when they are healed. */
  readonly cuttingLast: readonly string[];
  /** Names of the faults during which sessions of dead clients do not age. After such a fault their timeout begins anew. */
  readonly keepingSessions: readonly string[];
  /** Names of the faults that must not cost any hold that is renewed. */
  readonly sparingHolds: readonly string[];
}

/** A broken promise that a checker found. */
export interface Violation {
  readonly checker: string;
  readonly key: string;
  readonly at: number;
  readonly what: string;
  /** Names of the attempts that are involved. Their lines in the history tell the story. */
  readonly holds: readonly string[];
  /** True if the guarantees allow this, for example after a fault by which the backend may forget holds. */
  readonly announced: boolean;
}

/** Finds violations of one kind in a run. */
export type Checker = (run: ObservedRun) => readonly Violation[];

/** Prepares the events of a run for the checkers. */
export function observedRun(events: readonly Event[], terms: RunConditions): ObservedRun {
  const holds = holdsOf(events);
  return { ...terms, events, holds, held: heldOf(holds), incidents: incidentsOf(events) };
}

/** Time in ms by which the holder may hear of the end of its connection later than the server, which then grants the lock to the next one. */
const noticeDelay = 100;

/** Returns true if the holder lost its connection, and the next one got the lock shortly before the holder heard of that. */
export function wasCutOff(
  run: ObservedRun,
  { proc, granted, lossToldAt, releaseStarted }: Held,
  next: number,
): boolean {
  const { incidents, cutting, cuttingLast, guarantees } = run;
  const over = Math.min(lossToldAt ?? Number.POSITIVE_INFINITY, releaseStarted ?? Number.POSITIVE_INFINITY);
  if (guarantees.alive !== "connection") return false;
  // A process that stands still hears nothing.
  if (over - stalledBetween(stallsOf(run).get(proc) ?? [], next, over) > next + noticeDelay) return false;
  return incidents.some(({ fault, begun, healed }) => {
    if (healed < granted) return false;
    if (cutting.includes(fault)) return begun <= next;
    // The nemesis notes the end of a fault a moment after it.
    return cuttingLast.includes(fault) && healed - noticeDelay <= next;
  });
}

/** Returns true if the backend may have forgotten, by `to`, a hold that was granted at `from`. */
export function mayBeForgotten({ incidents, forgetting }: ObservedRun, from: number, to: number): boolean {
  return incidents.some(({ fault, begun, healed }) => forgetting.includes(fault) && begun <= to && healed >= from);
}

/** The result of a campaign. */
export interface Outcome {
  readonly run: ObservedRun;
  readonly violations: readonly Violation[];
}
