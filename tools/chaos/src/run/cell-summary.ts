import { recoveries } from "../checkers/recovery.js";
import { staleWrites } from "../checkers/stale.js";
import type { Held } from "../history/hold.js";
import type { Incident } from "../history/incident.js";
import type { Outcome } from "../history/observed-run.js";

const mostFindings = 8;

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
export interface About {
  readonly backend: string;
  readonly fault: string;
  readonly commit: string;
  readonly begun: number;
}

/** Counts what happened in a campaign. */
export function summaryOf({ run, violations }: Outcome, about: About): CellSummary {
  const { events, holds, held, incidents } = run;
  const struck = incidents.filter((incident) => incident.struck);
  const announced = violations.filter((violation) => violation.announced);
  return {
    ...about,
    seconds: ((events.at(-1)?.ts ?? 0) - (events[0]?.ts ?? 0)) / 1_000,
    attempts: holds.length,
    sections: held.length,
    injected: struck.length,
    effective: struck.filter(({ missed }) => !missed).length,
    losses: held.filter(({ lossToldAt }) => lossToldAt !== undefined).length,
    unknown: events.filter((event) => "phase" in event && event.phase === "info").length,
    violations: countByChecker(violations),
    announced: announced.length,
    announcedBy: countByChecker(announced),
    findings: violations
      .filter((violation) => !violation.announced)
      .slice(0, mostFindings)
      .map(({ checker, key, what }) => `${checker} ${key}: ${what}`),
    unfenced: staleWrites(run, "unfenced").length,
    refused: events.filter((event) => event.op === "write" && event.phase === "fail" && event.register === "fenced")
      .length,
    noticeAfter: worst(held.flatMap((hold) => noticeAfter(struck, run.ttl, hold))),
    recoveredAfter: worst(recoveries(run).map(({ took }) => took)),
  };
}

/** Returns true if the guarantees allow every violation in the cell. */
export function isWhole({ violations, announced }: CellSummary): boolean {
  return Object.values(violations).reduce((sum, count) => sum + count, 0) === announced;
}

/** Combines the summaries of several campaigns. */
export function sumOf(rounds: readonly CellSummary[]): CellSummary {
  return rounds.reduce((one, other) => ({
    ...one,
    seconds: one.seconds + other.seconds,
    attempts: one.attempts + other.attempts,
    sections: one.sections + other.sections,
    injected: one.injected + other.injected,
    effective: one.effective + other.effective,
    losses: one.losses + other.losses,
    unknown: one.unknown + other.unknown,
    violations: merged(one.violations, other.violations),
    announced: one.announced + other.announced,
    announcedBy: merged(one.announcedBy, other.announcedBy),
    findings: [...one.findings, ...other.findings].slice(0, mostFindings),
    unfenced: one.unfenced + other.unfenced,
    refused: one.refused + other.refused,
    noticeAfter: Math.max(one.noticeAfter, other.noticeAfter),
    recoveredAfter: Math.max(one.recoveredAfter, other.recoveredAfter),
  }));
}

/**
 * Returns how long the holder took to notice its loss, if a fault that began during the hold apparently caused it.
 * Otherwise returns an empty array.
 */
function noticeAfter(struck: readonly Incident[], ttl: number, { granted, lossToldAt }: Held): readonly number[] {
  if (lossToldAt === undefined) return [];
  const cause = struck.findLast(
    ({ begun, healed }) => begun >= granted && begun <= lossToldAt && lossToldAt <= healed + ttl,
  );
  return cause ? [lossToldAt - cause.begun] : [];
}

function worst(values: readonly number[]): number {
  return values.reduce((one, other) => Math.max(one, other), 0);
}

function merged(one: Counts, other: Counts): Counts {
  const sum: Record<string, number> = { ...one };
  for (const [checker, count] of Object.entries(other)) sum[checker] = (sum[checker] ?? 0) + count;
  return sum;
}

function countByChecker(violations: Outcome["violations"]): Counts {
  const count: Record<string, number> = {};
  for (const { checker } of violations) count[checker] = (count[checker] ?? 0) + 1;
  return count;
}
