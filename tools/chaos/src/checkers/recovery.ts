import { byKey, endedAt, type Hold, isLongHeldKey } from "../history/hold.js";
import type { Incident } from "../history/incident.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";
import { stalledBetween, stallsOf } from "../history/stalls.js";

/** How long one key took to recover from one fault. */
export interface Recovery {
  readonly key: string;
  readonly incident: Incident;
  /** The time from the end of the fault to the next grant, or to the last attempt if there was no grant. */
  readonly durationMs: number;
}

/** Returns the recovery time after each fault, for each key that had a waiter when the fault ended. */
export function recoveries({ holds, incidents }: ObservedRun): readonly Recovery[] {
  const ended = incidents.filter(({ wasInjected, healedAt }) => wasInjected && Number.isFinite(healedAt));
  const shortHolds = holds.filter(({ key }) => !isLongHeldKey(key));
  return byKey(shortHolds).flatMap((ofKey) => {
    const granted = ofKey.flatMap(({ grantedAt: at }) => (at === undefined ? [] : [at])).toSorted((a, b) => a - b);
    const last = ofKey.reduce((latest, hold) => Math.max(latest, triedUntil(hold)), 0);
    return ended.flatMap((incident) => {
      if (!ofKey.some((hold) => isPendingAt(hold, incident.healedAt))) return [];
      const first = granted.find((at) => at > incident.healedAt) ?? last;
      return [{ key: String(ofKey[0]?.key), incident, durationMs: first - incident.healedAt }];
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
    .filter(({ key, durationMs, incident }) => {
      const from = incident.healedAt;
      const to = from + Math.min(durationMs, msUntilNextFault(run, incident));
      return to - from - stalledBetween(stalls, from, to) > run.maxRecoveryMs + extendedTtlAt(run, key, from);
    })
    .map(({ key, incident, durationMs }) => ({
      checker: "recovery",
      key,
      at: incident.healedAt,
      what: `the next grant came ${durationMs.toFixed(0)} ms after the end of ${incident.fault}`,
      holds: [],
      announced: false,
    }));
}

/** Returns the longest ttl among the extended leases that may still block the key at this time, or 0. */
function extendedTtlAt({ held }: ObservedRun, key: string, at: number): number {
  const earlier = held.filter((hold) => hold.key === key && hold.grantedAt < at);
  const mayRemain = earlier.filter((hold) => endedAt(hold) + (hold.extendedTtl ?? 0) > at);
  return Math.max(0, ...mayRemain.map(({ extendedTtl = 0 }) => extendedTtl));
}

/** Returns the milliseconds until the next injected fault. A fault that found no target does not count. */
function msUntilNextFault({ incidents }: ObservedRun, { id, healedAt }: Incident): number {
  const next = incidents.find((other) => other.id > id && other.wasInjected);
  return next === undefined ? Number.POSITIVE_INFINITY : next.startedAt - healedAt;
}

function triedUntil({ resolvedAt, failedAt, killedAt, invokedAt }: Hold): number {
  return resolvedAt ?? failedAt ?? killedAt ?? invokedAt;
}

function isPendingAt(hold: Hold, at: number): boolean {
  return hold.invokedAt < at && (hold.resolvedAt ?? hold.failedAt ?? Number.POSITIVE_INFINITY) > at + 200;
}
