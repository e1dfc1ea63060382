import { StallMonitor } from "@dlock/conformance";
import { engineFor, installInstructions } from "./engine/choose-engine.js";
import { shareDataTemplates } from "./engine/data-templates.js";
import { recordServers } from "./engine/run-record.js";
import {
  externalUrl,
  missingBackends,
  neededBackends,
  optInBackends,
  selectedBackends,
} from "./engine/selected-backends.js";
import { type Backend, backends, software } from "./engine/software.js";
import { UncaughtErrors, describeUncaught } from "./processes/uncaught-errors.js";
import { removeOnExit } from "./processes/watchdog.js";

/**
 * Vitest's `globalSetup`. It finds or installs the required servers before any test runs. The teardown prints which
 * backends were tested, how their servers ran and how busy the machine was. It fails the run if a child process
 * that outlived its test file had an uncaught error.
 */
export default async function setup(): Promise<() => Promise<void>> {
  await prepareServers();
  const stopRecording = recordServers();
  const removeTemplates = shareDataTemplates();
  // Start the stall monitor here, so that all test processes share it through the environment.
  const monitor = StallMonitor.get();
  const since = performance.now();
  const errors = UncaughtErrors.watch();
  const cancelCleanup = removeOnExit({ kind: "folder", path: errors.folder });
  process.env["DLOCK_UNCAUGHT_IN"] = errors.folder;
  return async () => {
    const [elapsedMs, stalls] = [performance.now() - since, await monitor.stalls(since, performance.now())];
    const stalledMs = stalls.reduce((sum, { from, to }) => sum + to - from, 0);
    process.stdout.write(
      `dlock testbed: processes waited for a CPU ${Math.round((100 * stalledMs) / elapsedMs)}% of the time\n`,
    );
    removeTemplates();
    const records = stopRecording();
    for (const backend of backends) {
      const sources = records.filter((record) => record.backend === backend).map((record) => record.how);
      const counts = [...new Set(sources)].map(
        (how) => `${sources.filter((source) => source === how).length} × ${how}`,
      );
      process.stdout.write(`dlock testbed: ${backend}: ${counts.join(", ") || whyNotRun(backend)}\n`);
    }
    // Print on exit, so that this comes after the verdict as the last output of the run.
    process.once("exit", reportMissing);
    const lateErrors = errors.take();
    errors.close();
    cancelCleanup();
    if (lateErrors.length === 0) return;
    // Vitest would print an error thrown here but still pass the run, so set the exit code instead.
    process.stderr.write(`${describeUncaught(lateErrors)}\n`);
    process.exitCode = 1;
  };
}

/** Reports all missing servers together and exits, so that the user can install them in one go. */
async function prepareServers(): Promise<void> {
  const problems: string[] = [];
  for (const backend of neededBackends().filter((candidate) => !externalUrl(candidate))) {
    await engineFor(software(backend)).catch((error: unknown) => problems.push((error as Error).message));
  }
  if (problems.length === 0) return;
  // Throwing would make Vitest print "No test files found" and a stack trace.
  process.stderr.write(problems.map((problem) => `dlock testbed: ${problem}\n`).join(""));
  process.stderr.write("DLOCK_TEST_BACKENDS=none runs the tests that need no server.\n");
  process.exit(1);
}

function whyNotRun(backend: Backend): string {
  if (selectedBackends().includes(backend)) return "not used by the tests of this run";
  if (missingBackends().includes(backend)) return "NOT RUN, its server is not installed";
  if (optInBackends.includes(backend)) return "NOT RUN, DLOCK_TEST_BACKENDS does not name it";
  return "NOT RUN, left out by DLOCK_TEST_BACKENDS";
}

function reportMissing(): void {
  const missing = missingBackends();
  if (missing.length === 0 || process.env["DLOCK_TEST_BACKENDS"]) return;
  process.stdout.write(`Not tested, because their servers are not installed: ${missing.join(", ")}.\n`);
  process.stdout.write(`To test them, ${installInstructions(missing.map(software))}\n`);
}
