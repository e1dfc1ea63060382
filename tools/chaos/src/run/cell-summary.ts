import { recoveries } from "../checkers/recovery.js";
import { staleWrites } from "../checkers/stale.js";
import type { Held } from "../history/hold.js";
import type { Incident } from "../history/incident.js";
import type { Outcome } from "../history/observed-run.js";
import { overlappedHolds } from "../history/overlapped.js";

const maxFindings = 8;

/** Numbers of violations, by checker name. */
type Counts = Readonly<Record<string, number>>;

/** The result of one cell. It is stored as `summary.json` and as a row of `cells.csv`, so its field names are fixed. */
export interface CellSummary {
  readonly backend: string;
  readonly fault: string;
  /** The commit that the cell ran on. */
  readonly commit: string;
  /** The start time, in milliseconds since the epoch. Rows are sorted by it. */
  readonly begun: number;
  /** The time from the first event to the last. */
  readonly seconds: number;
  readonly attempts: number;
  readonly sections: number;
  readonly injected: number;
  /** The number of faults that took effect. Each fault verifies its own effect. */
  readonly effective: number;
  readonly losses: number;
  /** The number of holders whose lock a rival got before their release. */
  readonly overlapped: number;
  /** How many of those noticed the loss before their release. */
  readonly toldEarly: number;
  /** How many of the others learned of it from their release. */
  readonly toldAtRelease: number;
  /** The number of releases whose reply reported a loss, with or without a rival. */
  readonly alarms: number;
  /** The number of attempts and releases whose outcome is unknown. */
  readonly unknown: number;
  readonly violations: Counts;
  /** The number of violations that the guarantees allow. */
  readonly announced: number;
  readonly announcedBy: Counts;
  /** Descriptions of the first few violations that the guarantees forbid. */
  readonly findings: readonly string[];
  /** The number of stale writes that the unfenced register accepted. */
  readonly unfenced: number;
  /** The number of writes that the fenced register rejected. */
  readonly refused: number;
  /** The longest time from the start of a fault until a holder noticed the resulting loss, in milliseconds. */
  readonly noticeAfter: number;
  /** The longest time from the end of a fault until a key was granted again, in milliseconds. */
  readonly recoveredAfter: number;
}

/** The fields of a summary that are known before the cell runs. */
export interface CellIdentity {
  readonly backend: string;
  readonly fault: string;
  readonly commit: string;
  readonly begun: number;
}

/** Counts what happened in a campaign. */
export function summaryOf({ run, violations }: Outcome, identity: CellIdentity): CellSummary {
  const { events, holds, held, incidents } = run;
  const injected = incidents.filter((incident) => incident.wasInjected);
  const announced = violations.filter((violation) => violation.announced);
  const overlapped = overlappedHolds(holds);
  const unaware = overlapped.filter(({ lossNoticedAt }) => lossNoticedAt === undefined);
  return {
    ...identity,
    seconds: ((events.at(-1)?.ts ?? 0) - (events[0]?.ts ?? 0)) / 1_000,
    attempts: holds.length,
    sections: held.length,
    injected: injected.length,
    effective: injected.filter(({ hadNoEffect }) => !hadNoEffect).length,
    losses: held.filter(({ lossNoticedAt }) => lossNoticedAt !== undefined).length,
    overlapped: overlapped.length,
    toldEarly: overlapped.length - unaware.length,
    toldAtRelease: unaware.filter(({ isAbortedAfterRelease }) => isAbortedAfterRelease).length,
    alarms: holds.filter(({ releaseOutcome }) => releaseOutcome === "lost").length,
    unknown: events.filter((event) => "phase" in event && event.phase === "info").length,
    violations: countByChecker(violations),
    announced: announced.length,
    announcedBy: countByChecker(announced),
    findings: violations
      .filter((violation) => !violation.announced)
      .slice(0, maxFindings)
      .map(({ checker, key, what }) => `${checker} ${key}: ${what}`),
    unfenced: staleWrites(run, "unfenced").length,
    refused: events.filter((event) => event.op === "write" && event.phase === "fail" && event.register === "fenced")
      .length,
    noticeAfter: maxOf(held.flatMap((hold) => noticeAfter(injected, run.ttl, hold))),
    recoveredAfter: maxOf(recoveries(run).map(({ durationMs }) => durationMs)),
  };
}

/** Returns true if the guarantees allow every violation in the cell. */
export function hasPassed({ violations, announced }: CellSummary): boolean {
  return Object.values(violations).reduce((sum, count) => sum + count, 0) === announced;
}

/** Combines the summaries of several campaigns. */
export function sumOf(campaigns: readonly CellSummary[]): CellSummary {
  return campaigns.reduce((a, b) => ({
    ...a,
    seconds: a.seconds + b.seconds,
    attempts: a.attempts + b.attempts,
    sections: a.sections + b.sections,
    injected: a.injected + b.injected,
    effective: a.effective + b.effective,
    losses: a.losses + b.losses,
    overlapped: a.overlapped + b.overlapped,
    toldEarly: a.toldEarly + b.toldEarly,
    toldAtRelease: a.toldAtRelease + b.toldAtRelease,
    alarms: a.alarms + b.alarms,
    unknown: a.unknown + b.unknown,
    violations: merged(a.violations, b.violations),
    announced: a.announced + b.announced,
    announcedBy: merged(a.announcedBy, b.announcedBy),
    findings: [...a.findings, ...b.findings].slice(0, maxFindings),
    unfenced: a.unfenced + b.unfenced,
    refused: a.refused + b.refused,
    noticeAfter: Math.max(a.noticeAfter, b.noticeAfter),
    recoveredAfter: Math.max(a.recoveredAfter, b.recoveredAfter),
  }));
}

/**
 * Returns how long the holder took to notice its loss, if a fault that began during the hold apparently caused it.
 * Otherwise returns an empty array.
 */
function noticeAfter(
  injected: readonly Incident[],
  ttl: number,
  { grantedAt, lossNoticedAt }: Held,
): readonly number[] {
  if (lossNoticedAt === undefined) return [];
  const cause = injected.findLast(
    ({ startedAt, healedAt }) =>
      startedAt >= grantedAt && startedAt <= lossNoticedAt && lossNoticedAt <= healedAt + ttl,
  );
  return cause ? [lossNoticedAt - cause.startedAt] : [];
}

function maxOf(values: readonly number[]): number {
  return values.reduce((a, b) => Math.max(a, b), 0);
}

function merged(a: Counts, b: Counts): Counts {
  const sum: Record<string, number> = { ...a };
  for (const [checker, count] of Object.entries(b)) sum[checker] = (sum[checker] ?? 0) + count;
  return sum;
}

function countByChecker(violations: Outcome["violations"]): Counts {
  const count: Record<string, number> = {};
  for (const { checker } of violations) count[checker] = (count[checker] ?? 0) + 1;
  return count;
}
