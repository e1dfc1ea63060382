import { once as oncePerTick } from "@dlock/core/recipes";
import type { Exit } from "../terminal/exit-status.js";
import type { BackendOptions } from "./backend-options.js";
import { runCommand } from "./run-command.js";

/** The options of `dlock once`. Times are ms. */
export interface OnceOptions extends BackendOptions {
  readonly every: number;
  readonly ttl?: number | undefined;
  readonly owner?: string | undefined;
  readonly conflictExitCode: number;
}

/** Runs a command unless another process runs it, or did in this tick. */
export function once(key: string, argv: readonly string[], options: OnceOptions): Promise<Exit> {
  const { every, ttl, owner, conflictExitCode } = options;
  return runCommand(argv, options, async (locks, task, signal) => {
    const ran = await oncePerTick(locks, key, { every, ttl, owner }, task);
    // Where a hold ends with its process, this one keeps the others out for the rest of the tick.
    signal.addEventListener("abort", () => void locks.close());
    await locks.close({ grace: signal.aborted ? 0 : every });
    return ran === undefined ? conflictExitCode : undefined;
  });
}
