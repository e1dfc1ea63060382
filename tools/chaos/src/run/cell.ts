import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { faultsOn } from "../environments/all-environments.js";
import type { Environment } from "../environments/environment.js";
import type { Fault } from "../faults/fault.js";
import { together } from "../faults/together.js";
import type { Outcome } from "../history/observed-run.js";
import type { DefectName } from "../workers/defect.js";
import { runCampaign } from "./campaign.js";
import { lacksStaleWrite, minimumProblems } from "./cell-minimum.js";
import type { CellMinimum } from "./cell-minimum.js";
import { sumOf, summaryOf } from "./cell-summary.js";
import type { CellSummary } from "./cell-summary.js";
import { resetCellFolder, writeSummary } from "./summary-files.js";

/** One row of the results: a setup under one fault, or under several alternating faults. */
export interface Cell {
  /** Fault names joined by `,` or `+`, or `all` or `none`. */
  readonly nemesis: string;
  /** The duration of the first campaign, and the maximum duration of further ones. */
  readonly seconds: number;
  /** If true, even the first campaign ends as soon as the cell reaches its minimum. */
  readonly stopsAtMinimum?: boolean;
}

/** The options of a cell. Campaigns are repeated until the cell reaches its minimum. */
export interface CellOptions extends CellMinimum {
  readonly seed: number;
  readonly commit: string;
  /** The folder for the histories. */
  readonly folder: string;
  readonly defect?: DefectName | undefined;
  readonly log: (line: string) => void;
}

/** A cell that is still below its minimum after this many campaigns stops, and the run reports it as failed. */
const maxCampaigns = 8;

/** Runs campaigns with consecutive seeds, and adds up their results. */
export async function runCell(environment: Environment, cell: Cell, options: CellOptions): Promise<CellSummary> {
  const { nemesis, seconds } = cell;
  const faults = faultsOf(environment, nemesis);
  const campaigns: CellSummary[] = [];
  const identity = { backend: environment.name, fault: nemesis, commit: options.commit, begun: Date.now() };
  const cellFolder = resetCellFolder(options.folder, environment.name, nemesis);
  // A cell with many kinds of faults continues until each kind has occurred.
  const target = { sections: options.sections, faults: Math.max(options.faults, faults.length) };
  for (let round = 0; round < maxCampaigns; round++) {
    const seed = options.seed + round;
    const folder = join(cellFolder, String(seed));
    // After the first campaign has used its full duration, further ones run only until the cell reaches its minimum.
    const minimum = cell.stopsAtMinimum
      ? stillNeeded(campaigns, target)
      : round > 0
        ? stillNeeded(campaigns, options)
        : undefined;
    const outcome = await runCampaign({ environment, faults, seconds, minimum, seed, folder, defect: options.defect });
    writeFileSync(join(folder, "violations.json"), JSON.stringify(outcome.violations, null, 1));
    for (const line of formatViolations(outcome, folder)) options.log(line);
    campaigns.push(summaryOf(outcome, identity));
    const sum = sumOf(campaigns);
    // Only about one pause in three causes a stale write, so a small cell may need more than its minimum.
    if (cell.stopsAtMinimum && lacksStaleWrite(sum)) target.faults = sum.effective + Math.max(options.faults, 1);
    else if (minimumProblems([sum], options).length === 0) break;
  }
  const summary = sumOf(campaigns);
  writeSummary(cellFolder, summary);
  options.log(formatSummary(summary));
  return summary;
}

function stillNeeded(campaigns: readonly CellSummary[], { sections, faults }: CellMinimum): CellMinimum {
  const reached = { sections: 0, effective: 0, ...(campaigns.length > 0 ? sumOf(campaigns) : {}) };
  return { sections: sections - reached.sections, faults: faults - reached.effective };
}

/** Returns true if any fault that `nemesis` names may move a server's clock. */
export function movesClock(nemesis: string): boolean {
  return /\b(?:all|two-at-once|clock|summer-time)\b/.test(nemesis);
}

/** Returns the faults that `nemesis` names. Throws if the setup has no such fault. */
export function faultsOf(environment: Environment, nemesis: string): readonly Fault[] {
  const faults = faultsOn(environment);
  if (nemesis === "all") return faults;
  if (nemesis === "none") return [];
  const named = (name: string): Fault => {
    const fault = faults.find((candidate) => candidate.name === name);
    const known = faults.map((candidate) => candidate.name).join(", ");
    if (!fault) {
      throw new Error(`Unknown --nemesis "${name}" for ${environment.name}. Use one of: ${known}, each, all, none.`);
    }
    return fault;
  };
  // `a+b` injects both faults at the same time.
  return nemesis.split(",").map((names) => names.split("+").map(named).reduce(together));
}

function formatViolations({ violations }: Outcome, folder: string): readonly string[] {
  const shown = violations.slice(0, 8);
  const lines = shown.map(
    ({ checker, key, what, announced }) => `  ${checker}${announced ? " (allowed)" : ""} ${key}: ${what}`,
  );
  return violations.length > shown.length
    ? [...lines, `  and ${violations.length - shown.length} more in ${folder}`]
    : lines;
}

function formatSummary(summary: CellSummary): string {
  const found = Object.entries(summary.violations).map(([checker, count]) => `${checker} ${count}`);
  return (
    `${summary.backend} × ${summary.fault}: ${summary.sections} sections in ${summary.attempts} attempts, ${summary.injected} faults (${summary.effective} effective), ` +
    `${summary.losses} lost holds, ${summary.unknown} unknown outcomes; stale writes: ${summary.unfenced} accepted without fencing, ${summary.refused} rejected with it; ` +
    `losses noticed within ${summary.noticeAfter.toFixed(0)} ms, recovered within ${summary.recoveredAfter.toFixed(0)} ms; ` +
    (found.length === 0
      ? "no violations"
      : `VIOLATIONS ${found.join(", ")} (${summary.announced} allowed by the guarantees)`)
  );
}
