// A watchdog that terminates the command before its lock can pass to another client, even if dlock is stopped or dead.
// It runs in its own session and reads plans from stdin. When stdin closes or the latest plan's deadline passes, it
// terminates all of the command's processes and exits.
import { createInterface } from "node:readline";
import { closeStandardStreams } from "../terminal/standard-streams.js";
import { machineNow, ProcessTree, terminateTree } from "./process-tree.js";
import { overdueStatus, type WatchPlan } from "./watcher.js";

let plan: WatchPlan | undefined;
let timer: NodeJS.Timeout | undefined;
let killAt = Number.POSITIVE_INFINITY;
let isEnding = false;

function follow(next: WatchPlan): void {
  plan = next;
  killAt = isEnding ? Math.min(killAt, next.killAt) : next.killAt;
  clearTimeout(timer);
  // Node warns about a negative delay, and cron would mail that warning.
  timer = setTimeout(checkTime, Math.min(Math.max(0, next.terminateAt - machineNow()), 60_000));
}

/**
 * Checks the deadline only after pending input has been read: the watcher itself may have stalled, and missed a newer
 * plan.
 */
function checkTime(): void {
  setImmediate(() => {
    if (plan !== undefined && machineNow() < plan.terminateAt) follow(plan);
    else void end(plan?.terminateAt === 0 ? 0 : overdueStatus);
  });
}

async function end(status: number): Promise<void> {
  if (isEnding) return;
  isEnding = true;
  if (plan !== undefined) await terminateTree(new ProcessTree(plan.identity), () => killAt);
  closeStandardStreams();
  process.exit(status);
}

// A service manager signals all processes of a service together. The watcher has to survive that to do its job.
for (const signal of ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM", "SIGUSR1", "SIGUSR2"]) process.on(signal, () => {});
createInterface({ input: process.stdin })
  .on("line", (line) => follow(JSON.parse(line) as WatchPlan))
  .on("close", () => {
    void end(0);
  });
// Ignore write errors, because dlock may already be dead.
process.stdout.on("error", () => {}).write("ready\n");
