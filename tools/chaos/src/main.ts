import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { findSkippable, shareDataTemplates } from "@dlock/testbed";
import {
  environmentNamed,
  environments,
  faultsOn,
  solitarySetups,
  surgeSetups,
} from "./environments/all-environments.js";
import { type Environment, withAllDrivers } from "./environments/environment.js";
import { onRelease } from "./environments/released-fleet.js";
import { surge } from "./faults/surge.js";
import { cellsFile, cellsFromCsv } from "./report/cells.js";
import { oldBuildProblems, reportProblems } from "./report/problems.js";
import { writeReport } from "./report/report.js";
import { currentCommit, currentVersion } from "./run/build.js";
import { minimumProblems } from "./run/cell-minimum.js";
import type { CellMinimum } from "./run/cell-minimum.js";
import { hasPassed } from "./run/cell-summary.js";
import { faultsOf, movesClock, runCell } from "./run/cell.js";
import type { Cell } from "./run/cell.js";
import { runControls } from "./run/controls.js";
import { runInParallel } from "./run/parallel-runs.js";
import { shortCells, forShortRun, shortMinimum } from "./run/short-cells.js";
import { importSummaries, isDone, readSummaries } from "./run/summary-files.js";
import { defectNames } from "./workers/defect.js";
import type { DefectName } from "./workers/defect.js";

const { values } = parseArgs({
  options: {
    // Comma-separated names of setups, or `all`.
    backend: { type: "string" },
    // `a,b` alternates between faults, and `a+b` injects both together. `all` mixes all faults in one cell. `each` runs
    // one cell per fault, and one without faults.
    nemesis: { type: "string" },
    // The duration of one campaign. By default, it runs for about 15 faults, or until the cell reaches its minimum.
    seconds: { type: "string" },
    // The minimum of each cell. A cell runs further campaigns with the next seeds until it reaches both numbers.
    sections: { type: "string" },
    faults: { type: "string" },
    seed: { type: "string" },
    workers: { type: "string", default: "4" },
    parallel: { type: "string", default: "1" },
    short: { type: "boolean", default: false },
    defect: { type: "string" },
    release: { type: "string" },
    history: { type: "string" },
    // Copies the cells of the last report into the history folder, so that a run can continue on another machine.
    resume: { type: "boolean", default: false },
    report: { type: "string" },
    // Passed to child processes, because HEAD may change while they still run the earlier build.
    commit: { type: "string" },
  },
});

const seed = Number(values.seed ?? Date.now() % 1_000_000);
const commit = values.commit ?? currentCommit();
const minimum: CellMinimum = values.short
  ? shortMinimum
  : { sections: Number(values.sections ?? 0), faults: Number(values.faults ?? 0) };
const history = values.history ?? mkdtempSync(join(tmpdir(), "dlock-history-"));

const { nemesis = "all" } = values;

function shortCellsOn(name: string): readonly Cell[] {
  return (shortCells[name] ?? []).filter((cell) => values.nemesis === undefined || cell.nemesis === nemesis);
}

function cellsOn(environment: Environment): readonly Cell[] {
  if (values.short) return shortCellsOn(environment.name);
  const stopsAtMinimum = values.seconds === undefined && minimum.sections + minimum.faults > 0;
  const seconds = Number(
    values.seconds ?? ((stopsAtMinimum ? 150 : 50) * (environment.timeScaleMs ?? environment.ttl)) / 1_000,
  );
  const each = environment.cells ?? ["none", ...faultsOn(environment).map(({ name }) => name)];
  return (nemesis === "each" ? each : [nemesis]).map((name) => ({ nemesis: name, seconds, stopsAtMinimum }));
}

function forThisRun(environment: Environment): Environment {
  if (values.short) return forShortRun(environment);
  return withAllDrivers(nemesis === "each" ? { ...environment, skippedFaults: [surge.name] } : environment);
}

/** Runs each setup in its own process. Resolves like `runInParallel`. */
async function runSetups(names: readonly string[], args: readonly string[]): Promise<readonly string[]> {
  const solitary = names.filter((name) => solitarySetups.includes(name));
  const others = names.filter((name) => !solitary.includes(name));
  return [...(await runInParallel(others, Number(values.parallel), args)), ...(await runInParallel(solitary, 1, args))];
}

/** A surge needs all processors, so `each` runs these cells last, and one at a time. Resolves like `runInParallel`. */
function runSurges(names: readonly string[], args: readonly string[]): Promise<readonly string[]> {
  const chosen = nemesis === "each" ? names.filter((name) => surgeSetups.includes(name)) : [];
  return runInParallel(chosen, 1, [...args, "--nemesis", surge.name]);
}

/** Returns true if the cell names a clock fault, and this machine cannot move the clock of the setup's server. */
function lacksClock({ faults }: Environment, cell: Cell): boolean {
  return /\b(?:clock|summer-time)\b/.test(cell.nemesis) && !faults.some((fault) => fault.movesClock);
}

async function runOn(name: string): Promise<void> {
  const setup = environmentNamed(name);
  const open = values.release === undefined ? setup : onRelease(setup, values.release);
  const options = {
    seed,
    commit,
    ...minimum,
    folder: history,
    log: (line: string) => console.log(line),
    defect: values.defect as DefectName | undefined,
  };
  const nemeses = values.short ? shortCellsOn(name).map((cell) => cell.nemesis) : [nemesis];
  // A server with an adjustable clock needs much more CPU time, so only the cells that move the clock get one.
  for (const hasClock of [false, true]) {
    if (!nemeses.some((cellName) => cellName === "each" || movesClock(cellName) === hasClock)) continue;
    const environment = forThisRun(await open(Number(values.workers), hasClock));
    try {
      const chosen = cellsOn(environment).filter((cell) => movesClock(cell.nemesis) === hasClock);
      const skipped = values.short ? chosen.filter((cell) => lacksClock(environment, cell)) : [];
      for (const cell of skipped) console.log(`SKIPPED ${name} × ${cell.nemesis} (the server has no movable clock)`);
      const cells = chosen.filter((cell) => !skipped.includes(cell));
      // Reject an unknown fault name before any cell has run.
      for (const cell of cells) faultsOf(environment, cell.nemesis);
      for (const cell of cells) {
        if (!isDone(history, name, cell.nemesis, options)) await runCell(environment, cell, options);
      }
    } finally {
      await environment.stop();
    }
  }
}

async function chosenSetups(): Promise<readonly string[]> {
  if (values.backend !== undefined && values.backend !== "all") return values.backend.split(",");
  if (!values.short) return Object.keys(environments);
  // Debian does not package MongoDB, so the short run skips it under the same conditions as the tests.
  const missing = await findSkippable(["mongodb"]);
  const skipped = Object.keys(shortCells).filter((name) => missing.some((backend) => name.startsWith(backend)));
  for (const name of skipped) console.log(`SKIPPED ${name} (its server is not installed)`);
  return Object.keys(shortCells).filter((name) => !skipped.includes(name));
}

async function main(): Promise<void> {
  if (values.defect !== undefined && !(defectNames as readonly string[]).includes(values.defect)) {
    throw new Error(`Unknown --defect "${values.defect}". Use one of: ${defectNames.join(", ")}.`);
  }
  const names = await chosenSetups();
  const [only = ""] = names;
  // A run with several setups forks one child process per setup, and the parent adds up their results.
  const isChild = process.send !== undefined;
  if (isChild) {
    // If the parent has exited, the result is of no use.
    const onDisconnect = (): void => process.exit(1);
    process.on("disconnect", onDisconnect);
    await runOn(only);
    // The IPC channel keeps the process alive while it has a listener.
    process.off("disconnect", onDisconnect).disconnect?.();
    return;
  }
  console.log(`commit ${commit}, seed ${seed}, histories in ${history}`);
  if (values.resume) importSummaries(history, cellsFromCsv(readFileSync(cellsFile, "utf8")), commit);
  // Each database is initialized once, and then copied for every further server and after every wipe.
  const removeTemplates = shareDataTemplates();
  const controls = values.report === undefined ? [] : await runControls(history, seed);
  const args = [...process.argv.slice(2), "--seed", String(seed), "--history", history, "--commit", commit];
  const crashed = names.length > 1 ? await runSetups(names, args) : [];
  if (names.length === 1) await runOn(only);
  const crashedInSurge = await runSurges(names, args);
  removeTemplates();
  const summaries = readSummaries(history);
  const problems = [
    ...[...crashed, ...crashedInSurge].map((name) => `${name}: exited without a result`),
    ...minimumProblems(summaries, minimum),
  ];
  if (values.report !== undefined) {
    problems.push(...reportProblems(summaries, controls), ...oldBuildProblems(summaries, commit));
    const setups = Object.keys(environments);
    writeReport(values.report, { ...minimum, summaries, controls, setups, seed, commit, version: currentVersion() });
    // `npm run check` requires formatted pages.
    spawnSync("oxfmt", [values.report]);
  }
  // Repeat the failures at the end, where they are easy to find in a long output.
  for (const { backend, fault, findings } of summaries.filter((summary) => !hasPassed(summary))) {
    console.log([`FAILED ${backend} × ${fault}`, ...findings].join("\n  "));
  }
  for (const problem of problems) console.log(`FAILED ${problem}`);
  const passed = summaries.filter(hasPassed).length;
  const failed = summaries.length - passed + problems.length;
  console.log(`${passed} passed, ${failed} failed`);
  if (failed === 0 && values.history === undefined) rmSync(history, { recursive: true });
  process.exitCode = failed === 0 ? 0 : 1;
}

await main();
