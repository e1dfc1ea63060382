import { type Lock, type Locks, LockTimeoutError } from "@dlock/core";
import { once as oncePerTick, runNow } from "@dlock/core/recipes";
import { maxTimerMs } from "../terminal/duration.js";
import { type Exit, exitStatus } from "../terminal/exit-status.js";
import { report } from "../terminal/output.js";
import type { BackendOptions } from "./backend-options.js";
import { warnOfDoublePrefix } from "./key-prefix.js";
import { runCommand } from "./run-command.js";

/** The options of `dlock once`. Durations are in milliseconds. */
export interface OnceOptions extends BackendOptions {
  readonly every?: number | undefined;
  readonly atLeast?: number | undefined;
  readonly retryFailed?: boolean | undefined;
  readonly now?: boolean | undefined;
  readonly ttl?: number | undefined;
  readonly owner?: string | undefined;
  readonly conflictExitCode: number;
}

/** Tells `once` that the run has failed. The exit status reports that to the user. */
class CommandFailed extends Error {}

/** Runs a command unless another process is running it or has already run it in this tick. */
export function once(key: string, argv: readonly string[], every: number, options: OnceOptions): Promise<Exit> {
  const { atLeast, retryFailed, ttl, owner, conflictExitCode } = options;
  return runCommand(argv, options, async (locks, task, signal) => {
    warnOfDoublePrefix(locks, key);
    const job = async (lock: Lock): Promise<void> => {
      const status = await task(lock);
      reportLossAtEnd(locks, status, options);
      if (retryFailed && status !== exitStatus.ok) throw new CommandFailed();
    };
    let isSkipped = false;
    try {
      isSkipped = (await oncePerTick(locks, key, { every, atLeast, retryFailed, ttl, owner }, job)) === undefined;
    } catch (error) {
      if (!(error instanceof CommandFailed)) throw error;
    }
    // On a session or connection backend, the lock ends when this process exits. The process therefore stays alive for
    // as long as it keeps the lock, unless it receives a signal.
    signal.addEventListener("abort", () => {
      void locks.close();
    });
    await locks.close({ grace: signal.aborted ? 0 : Math.min(every, maxTimerMs) });
    return isSkipped ? conflictExitCode : undefined;
  });
}

/** Runs a job's command outside its schedule, unless an earlier run may still be in progress. */
export function onceNow(key: string, argv: readonly string[], options: OnceOptions): Promise<Exit> {
  const { ttl, owner, conflictExitCode, json } = options;
  return runCommand(argv, options, async (locks, task) => {
    warnOfDoublePrefix(locks, key);
    try {
      return await runNow(locks, key, { ttl, owner }, async (lock) => {
        reportLossAtEnd(locks, await task(lock), options);
      });
    } catch (error) {
      if (!(error instanceof LockTimeoutError)) throw error;
      report(error, json);
      // A skipped tick counts as success, but a skipped manual run must not, even if `-E 0` was copied from the
      // crontab.
      return conflictExitCode === exitStatus.ok ? exitStatus.no : conflictExitCode;
    }
  });
}

/**
 * Call this when the command has ended. A job still resolves if its last request finds the lease gone, although another
 * run may have overlapped it. A lock without a lease stays with this process, and its later end is no such loss.
 */
function reportLossAtEnd(locks: Locks, status: number, { json }: OnceOptions): void {
  if (status === exitStatus.lost || locks.guarantees.alive !== "lease") return;
  locks.on("lost", ({ reason }) => report(`${reason.message}; the command had already finished`, json));
}
