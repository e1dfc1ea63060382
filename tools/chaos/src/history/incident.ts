import type { Event } from "./event.js";

/**
 * What the manual promises although a fault makes Redis forget holds:
 *
 * - `told-soon`: a holder that renews its lock finds out as soon as it has reconnected.
 * - `told-first`: it also finds out before any process that knew the old server gets the lock.
 * - `one-holder`: a quorum grants the lock to nobody else.
 */
export type LossPromise = "told-soon" | "told-first" | "one-holder";

/** One occurrence of a fault, reconstructed from the history. */
export interface Incident {
  readonly id: number;
  readonly fault: string;
  /** The earliest time at which the fault may have been active. */
  readonly startedAt: number;
  healedAt: number;
  /** True if the fault found a target and was injected. */
  wasInjected: boolean;
  /** True if the injection failed, or if healing showed that the fault had had no effect. */
  hadNoEffect: boolean;
  /** The workers whose links the fault left alone. */
  spared?: readonly string[] | undefined;
}

/** Returns all faults of a history. */
export function incidentsOf(events: readonly Event[]): readonly Incident[] {
  const incidents = new Map<number, Incident>();
  for (const event of events) {
    if (event.op !== "fault") continue;
    const { id, fault, ts, phase } = event;
    const incident = incidents.get(id);
    if (!incident) {
      incidents.set(id, {
        id,
        fault,
        startedAt: ts,
        healedAt: Number.POSITIVE_INFINITY,
        wasInjected: false,
        hadNoEffect: false,
      });
    } else if (phase === "ok") {
      incident.wasInjected = true;
      incident.spared = event.spared;
    } else {
      incident.healedAt = ts;
      incident.hadNoEffect = event.missed ?? phase === "fail";
    }
  }
  return [...incidents.values()];
}

/** Returns true if a fault was active between `from` and `to`, or ended at most `graceMs` before `from`. */
export function isNearFault(incidents: readonly Incident[], from: number, to: number, graceMs: number): boolean {
  return incidents.some(({ startedAt, healedAt }) => startedAt <= to && healedAt + graceMs >= from);
}
