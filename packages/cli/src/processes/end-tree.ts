import { setTimeout as delay } from "node:timers/promises";
import type { ProcessTree } from "./process-tree.js";

/**
 * Returns the time in milliseconds on the system-wide monotonic clock, so that dlock and its watcher can compare times.
 */
export function machineNow(): number {
  return Number(process.hrtime.bigint() / 1_000n) / 1_000;
}

/**
 * Sends SIGTERM immediately, and SIGKILL once `killAt()` is reached. The caller may make that time earlier in the
 * meantime. Resolves when all processes of the tree have exited.
 */
export async function terminateTree(tree: ProcessTree, killAt: () => number): Promise<void> {
  // SIGCONT is needed because a stopped process cannot handle SIGTERM.
  if (machineNow() < killAt()) {
    const hasProcesses = tree.signal("SIGTERM", "SIGCONT");
    if (!hasProcesses) return;
  }
  for (let remainingMs = killAt() - machineNow(); remainingMs > 0; remainingMs = killAt() - machineNow()) {
    await delay(Math.min(remainingMs, 25));
    // Without arguments, `signal` only checks whether any process is left.
    if (machineNow() < killAt() && !tree.signal()) return;
  }
  // dlock cannot kill another user's process, so it keeps polling with exponential backoff until that process exits.
  for (let delayMs = 2; tree.signal("SIGKILL"); delayMs = Math.min(2 * delayMs, 500)) await delay(delayMs);
}
