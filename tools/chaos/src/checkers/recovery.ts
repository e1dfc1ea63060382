import { byKey, type Hold } from "../history/hold.js";
import type { Incident } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";
import { stalledBetween, stallsOf } from "../history/stalls.js";

/** The time that one key needed after one fault. */
export interface Recovery {
  readonly key: string;
  readonly incident: Incident;
  /** Time in ms from the end of the fault to the next grant, or to the last attempt if there was no grant. */
  readonly took: number;
}

/** Returns how long each key that was waited for could not be taken after each fault. */
export function recoveries({ holds, incidents }: ObservedRun): readonly Recovery[] {
  const ended = incidents.filter(({ struck, healed }) => struck && Number.isFinite(healed));
  return byKey(holds).flatMap((ofKey) => {
    const granted = ofKey
      .flatMap(({ granted: at }) => (at === undefined ? [] : [at]))
      .toSorted((one, other) => one - other);
    const last = ofKey.reduce((latest, hold) => Math.max(latest, triedUntil(hold)), 0);
    return ended.flatMap((incident) => {
      if (!ofKey.some((hold) => pendingAt(hold, incident.healed))) return [];
      const first = granted.find((at) => at > incident.healed) ?? last;
      return [{ key: String(ofKey[0]?.key), incident, took: first - incident.healed }];
    });
  });
}

/**
 * Finds keys that could not be taken within the bound after a fault. The time in which the machine stood still, as the process of the
 * nemesis noticed it, does not count. Faults that are followed too soon by the next one are left out; the
 * nemesis makes pauses that are long enough.
 */
export function recovery(run: ObservedRun): readonly Violation[] {
  const stalls = stallsOf(run).get("nemesis") ?? [];
  return recoveries(run)
    .filter(({ took, incident }) => {
      const from = incident.healed;
      const to = from + Math.min(took, calmAfter(run, incident));
      return to - from - stalledBetween(stalls, from, to) > run.recovery;
    })
    .map(({ key, incident, took }) => ({
      checker: "recovery",
      key,
      at: incident.healed,
      what: `${took.toFixed(0)} ms passed after ${incident.fault} until it was granted again`,
      holds: [],
      announced: false,
    }));
}

/** Returns the ms until the next fault that took effect. A fault that found no target changes nothing. */
function calmAfter({ incidents }: ObservedRun, { id, healed }: Incident): number {
  const next = incidents.find((other) => other.id > id && other.struck);
  return next === undefined ? Number.POSITIVE_INFINITY : next.begun - healed;
}

function triedUntil({ resolved, refused, died, invoked }: Hold): number {
  return resolved ?? refused ?? died ?? invoked;
}

function pendingAt(hold: Hold, at: number): boolean {
  return hold.invoked < at && (hold.resolved ?? hold.refused ?? Number.POSITIVE_INFINITY) > at + 200;
}
