import { recoveries } from "../checkers/recovery.js";
import { staleWrites } from "../checkers/stale.js";
import type { Held } from "../history/hold.js";
import type { Incident } from "../history/incident.js";
import type { Outcome } from "../history/observed-run.js";

const mostFindings = 8;

/** Numbers by the name of a checker. */
type Counts = Readonly<Record<string, number>>;

/** One row of the report. */
export interface CellSummary {
  readonly backend: string;
  readonly fault: string;
  /** The build on which the cell ran. */
  readonly commit: string;
  /** Start in ms since 1970; the rows are sorted by it. */
  readonly begun: number;
  /** Time from the first event to the last. */
  readonly seconds: number;
  readonly attempts: number;
  readonly sections: number;
  readonly injected: number;
  /** Number of faults that took effect. Each fault checks that itself. */
  readonly effective: number;
  readonly losses: number;
  /** Number of attempts and releases with an unknown outcome. */
  readonly unknown: number;
  readonly violations: Counts;
  /** Number of violations that the guarantees announce. */
  readonly announced: number;
  readonly announcedBy: Counts;
  /** A sentence for each of the first violations that the guarantees do not announce. */
  readonly findings: readonly string[];
  /** Number of writes of former holders that the unfenced register accepted. */
  readonly unfenced: number;
  /** Number of writes that the fenced register refused. */
  readonly refused: number;
  /** Longest time in ms from the beginning of a fault until the signal of a hold that was lost to it. */
  readonly noticeAfter: number;
  /** Longest time in ms from the end of a fault until a key could be taken again. */
  readonly recoveredAfter: number;
}

/** The names of a cell, its build and its start. */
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

/** Returns true if the guarantees announce all violations. */
export function isWhole({ violations, announced }: CellSummary): boolean {
  return Object.values(violations).reduce((sum, count) => sum + count, 0) === announced;
}

/** Adds up several campaigns. */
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

/** Returns the time for a hold that existed when a fault began and was apparently lost to it; otherwise an empty list. */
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
