import { byKey, type Hold } from "../history/hold.js";
import type { Incident } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";
import { stalledBetween, stallsOf } from "../history/stalls.js";

/** How long one key took to recover from one fault. */
export interface Recovery {
  readonly key: string;
  readonly incident: Incident;
  /** The time from the end of the fault to the next grant, or to the last attempt if there was no grant. */
  readonly took: number;
}

/** Returns the recovery time after each fault, for each key that had a waiter when the fault ended. */
export function recoveries({ holds, incidents }: ObservedRun): readonly Recovery[] {
  const ended = incidents.filter(({ struck, healed }) => struck && Number.isFinite(healed));
  return byKey(holds).flatMap((ofKey) => {
    const granted = ofKey.flatMap(({ granted: at }) => (at === undefined ? [] : [at])).toSorted((a, b) => a - b);
    const last = ofKey.reduce((latest, hold) => Math.max(latest, triedUntil(hold)), 0);
    return ended.flatMap((incident) => {
      if (!ofKey.some((hold) => pendingAt(hold, incident.healed))) return [];
      const first = granted.find((at) => at > incident.healed) ?? last;
      return [{ key: String(ofKey[0]?.key), incident, took: first - incident.healed }];
    });
  });
}

/**
 * Finds keys that were not granted within `maxRecoveryMs` after a fault. Stalls of the machine, as measured in the
 * nemesis process, do not count. A fault is ignored if the next one follows too soon, which is why the nemesis pauses
 * regularly.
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
      what: `the next grant came ${took.toFixed(0)} ms after the end of ${incident.fault}`,
      holds: [],
      announced: false,
    }));
}

/** Returns the milliseconds until the next injected fault. A fault that found no target does not count. */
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
