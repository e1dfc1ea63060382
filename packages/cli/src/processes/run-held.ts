import type { Lock, LockLostError } from "@dlock/core";
import type { Command, CommandEnd } from "./command.js";
import { endTree, machineNow } from "./end-tree.js";
import { ProcessTree } from "./process-tree.js";
import type { WatchPlan } from "./watch-plan.js";
import type { Watcher } from "./watcher.js";

/** ms. With a longer ttl the command is not ended any earlier. */
const longestSpan = 30_000;

/** The lock was lost or about to be lost, and the command was ended. */
export interface Loss {
  readonly reason: string;
}

/**
 * Runs the command, and resolves when none of its processes is left. A hold that is renewed is certain for two thirds of its ttl or more. With one third
 * left the command gets SIGTERM, and with one sixth SIGKILL.
 */
export async function runHeld(lock: Lock, command: Command, watcher: Watcher): Promise<CommandEnd | Loss> {
  const step = (): number => Math.min(lock.ttl, longestSpan) / 6;
  const planNow = (): WatchPlan => {
    const end = machineNow() + lock.certainFor();
    return { marks: command.marks, terminateAt: end - 2 * step(), killAt: end - step() };
  };
  let plan = planNow();
  if (plan.terminateAt <= machineNow()) return { reason: `the hold on "${lock.key}" was about to end when it began` };
  const tell = (next: WatchPlan): void => watcher.tell((plan = next));

  // The watcher knows of the command before it begins, because dlock may die at any moment.
  tell(plan);
  const exited = command.start({ DLOCK_KEY: lock.key, DLOCK_FENCING_TOKEN: String(lock.fencingToken) });
  tell(planNow());
  const renewing = setInterval(() => tell(planNow()), Math.min(step() / 4, 250));
  const lost = new Promise<void>((resolve) =>
    lock.signal.addEventListener("abort", () => {
      clearInterval(renewing);
      // Somebody else may have the lock already. After a forced release, others wait for the command to end.
      if (!(lock.signal.reason as LockLostError).revoked) tell({ ...plan, terminateAt: 0, killAt: 0 });
      resolve();
    }),
  );

  await Promise.race([exited, lost, watcher.ended]);
  clearInterval(renewing);
  // What the command has left in the background ends with it.
  tell({ ...plan, terminateAt: 0, killAt: Math.min(plan.killAt, machineNow() + step()) });
  const watched = await watcher.ended;
  if (watched === "died") await endTree(new ProcessTree(command.marks), () => 0);
  const end = await exited;

  if (lock.signal.aborted) return { reason: (lock.signal.reason as Error).message };
  if (watched === "overdue") return { reason: `the hold on "${lock.key}" was not renewed in time` };
  return watched === "died" ? { reason: "the process that watches the command has died" } : end;
}
