// Ends a command before its lock can go to somebody else, also when dlock is stopped or dead. It runs in a session of its own, and reads plans from
// stdin. When stdin ends or the time of the last plan is over, it ends all processes of the command, and then itself.
import { createInterface } from "node:readline";
import { closeStandardStreams } from "../terminal/standard-streams.js";
import { endTree, machineNow } from "./end-tree.js";
import { ProcessTree } from "./process-tree.js";
import { overdueStatus, type WatchPlan } from "./watch-plan.js";

let plan: WatchPlan | undefined;
let timer: NodeJS.Timeout | undefined;
let killAt = Number.POSITIVE_INFINITY;
let isEnding = false;

function follow(next: WatchPlan): void {
  plan = next;
  killAt = isEnding ? Math.min(killAt, next.killAt) : next.killAt;
  clearTimeout(timer);
  timer = setTimeout(checkTime, Math.min(next.terminateAt - machineNow(), 60_000));
}

/** Reads first what has come meanwhile: this process may have been the slow one. */
function checkTime(): void {
  setImmediate(() => {
    if (plan !== undefined && machineNow() < plan.terminateAt) follow(plan);
    else void end(plan?.terminateAt === 0 ? 0 : overdueStatus);
  });
}

async function end(status: number): Promise<void> {
  if (isEnding) return;
  isEnding = true;
  if (plan !== undefined) await endTree(new ProcessTree(plan.marks), () => killAt);
  closeStandardStreams();
  process.exit(status);
}

// A service manager sends its signal to all processes at once.
for (const signal of ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM", "SIGUSR1", "SIGUSR2"]) process.on(signal, () => {});
createInterface({ input: process.stdin })
  .on("line", (line) => follow(JSON.parse(line) as WatchPlan))
  .on("close", () => void end(0));
// dlock may be dead already.
process.stdout.on("error", () => {}).write("ready\n");
