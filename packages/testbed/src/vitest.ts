import { StallMonitor, longestStall } from "@dlock/conformance";
import { engineFor, remedy } from "./engine/choose-engine.js";
import { shareDataTemplates } from "./engine/data-templates.js";
import { recordServers } from "./engine/run-record.js";
import {
  externalUrl,
  missingBackends,
  neededBackends,
  onRequest,
  selectedBackends,
} from "./engine/selected-backends.js";
import { type Backend, backends, software } from "./engine/software.js";
import { UncaughtErrors, describeUncaught } from "./processes/uncaught-errors.js";
import { removeOnExit } from "./processes/watchdog.js";

/**
 * Vitest's `globalSetup`: installs or finds the software of the needed servers before any test runs. At the end it prints which backends were used,
 * how they were run, and how long the machine stood still. The run fails if a child process that outlived its test file did not catch an
 * error.
 */
export default async function setup(): Promise<() => Promise<void>> {
  await prepareServers();
  const stopRecord = recordServers();
  const forgetTemplates = shareDataTemplates();
  // One stall monitor for all test processes, which inherit the environment.
  const monitor = StallMonitor.get();
  const since = performance.now();
  const errors = UncaughtErrors.watch();
  const forget = removeOnExit({ kind: "folder", path: errors.folder });
  process.env["DLOCK_UNCAUGHT_IN"] = errors.folder;
  return async () => {
    const [span, stalls] = [performance.now() - since, await monitor.stalls(since, performance.now())];
    const lost = stalls.reduce((sum, { from, to }) => sum + to - from, 0);
    process.stdout.write(
      `dlock testbed: whoever worked waited ${Math.round((100 * lost) / span)} % of the time for a processor, at most ${Math.round(longestStall(stalls))} ms in one go\n`,
    );
    forgetTemplates();
    const notes = stopRecord();
    for (const backend of backends) {
      const ways = notes.filter((note) => note.backend === backend).map((note) => note.how);
      const counts = [...new Set(ways)].map((how) => `${ways.filter((way) => way === how).length} × ${how}`);
      process.stdout.write(`dlock testbed: ${backend}: ${counts.join(", ") || whyNotRun(backend)}\n`);
    }
    // On exit, so that it follows the verdict and is the last thing that the run prints.
    process.once("exit", reportMissing);
    const late = errors.take();
    errors.close();
    forget();
    if (late.length === 0) return;
    // Vitest prints an error that is thrown here, but the run passes all the same. Hence the exit code.
    process.stderr.write(`${describeUncaught(late)}\n`);
    process.exitCode = 1;
  };
}

/** Rejects with all missing servers together, so that one installation is enough. */
async function prepareServers(): Promise<void> {
  const problems: string[] = [];
  for (const backend of neededBackends().filter((each) => !externalUrl(each))) {
    await engineFor(software(backend)).catch((error: unknown) => problems.push((error as Error).message));
  }
  if (problems.length === 0) return;
  // For an error that is thrown here, Vitest would print "No test files found" and a stack trace.
  process.stderr.write(problems.map((problem) => `dlock testbed: ${problem}\n`).join(""));
  process.stderr.write("DLOCK_TEST_BACKENDS=none runs the tests that need no server.\n");
  process.exit(1);
}

function whyNotRun(backend: Backend): string {
  if (selectedBackends().includes(backend)) return "not used by the tests of this run";
  if (missingBackends().includes(backend)) return "NOT RUN, its server is not installed";
  if (onRequest.includes(backend)) return "NOT RUN, DLOCK_TEST_BACKENDS does not name it";
  return "NOT RUN, left out by DLOCK_TEST_BACKENDS";
}

function reportMissing(): void {
  const missing = missingBackends();
  if (missing.length === 0 || process.env["DLOCK_TEST_BACKENDS"]) return;
  process.stdout.write(`Not tested, because their servers are not installed: ${missing.join(", ")}.\n`);
  process.stdout.write(`To test them, ${remedy(missing.map(software))}\n`);
}
