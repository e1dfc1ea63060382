import type { Event } from "./event.js";

/** A fault that was injected. */
export interface Incident {
  readonly id: number;
  readonly fault: string;
  /** The time from which it may be in effect. */
  readonly begun: number;
  healed: number;
  /** True if it took effect. */
  struck: boolean;
  /** True if it turned out, when it was healed, that it had hit nothing. */
  missed: boolean;
}

/** Returns all faults of a history. */
export function incidentsOf(events: readonly Event[]): readonly Incident[] {
  const incidents = new Map<number, Incident>();
  for (const event of events) {
    if (event.op !== "fault") continue;
    const { id, fault, ts, phase } = event;
    const incident = incidents.get(id);
    if (!incident) {
      incidents.set(id, { id, fault, begun: ts, healed: Number.POSITIVE_INFINITY, struck: false, missed: false });
    } else if (phase === "ok") incident.struck = true;
    else {
      incident.healed = ts;
      incident.missed = event.missed ?? phase === "fail";
    }
  }
  return [...incidents.values()];
}

/** Returns true if a fault was in effect between `from` and `to`, or at most `after` ms before. */
export function during(incidents: readonly Incident[], from: number, to: number, after: number): boolean {
  return incidents.some(({ begun, healed }) => begun <= to && healed + after >= from);
}
