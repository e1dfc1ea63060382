import { isLockError, type Lock, LockConfigError, type Locks } from "@dlock/core";
import { Command, type CommandEnd, forwardedSignals, statusOf } from "../processes/command.js";
import { type Loss, runHeld } from "../processes/run-held.js";
import { Watcher } from "../processes/watcher.js";
import { type Exit, exitStatus } from "../terminal/exit-status.js";
import { report } from "../terminal/output.js";
import { type BackendOptions, withLocks } from "./backend-options.js";

/** Takes the lock, and runs the task under it. Resolves with an exit status if the task did not run. `signal` aborts when dlock has to end. */
export type Take = (locks: Locks, task: (lock: Lock) => Promise<void>, signal: AbortSignal) => Promise<number | void>;

/** Runs a command under the lock that `take` gets. Resolves with the way in which dlock has to end. */
export async function runCommand(argv: readonly string[], options: BackendOptions, take: Take): Promise<Exit> {
  if (process.platform === "win32") {
    throw new Error("a command can run under a lock on Linux and macOS, not on Windows");
  }
  const command = new Command(argv);
  const stopped = new AbortController();
  const received = new Set<NodeJS.Signals>();
  for (const signal of forwardedSignals) {
    process.on(signal, () => {
      if (command.isRunning) void command.forward(signal);
      const isIgnored = signal === "SIGWINCH" || (signal === "SIGHUP" && command.ignoresHangup);
      if (isIgnored) return;
      received.add(signal);
      if (!command.isRunning) stopped.abort(statusOf(signal));
    });
  }

  const exit = await withLocks(options, async (locks) => {
    if (locks.guarantees.exclusion === "process") {
      throw new LockConfigError("url", "memory:", "a backend that other processes share, such as sqlite:./locks.db");
    }
    let status: number | undefined;
    const task = async (lock: Lock): Promise<void> => {
      const watcher = await Watcher.start(locks.guarantees);
      try {
        stopped.signal.throwIfAborted();
        status = statusOfEnd(await runHeld(lock, command, watcher), argv, options);
      } finally {
        watcher.finish();
      }
    };
    try {
      return (await take(locks, task, stopped.signal)) ?? status ?? exitStatus.failed;
    } catch (error) {
      // If the lock was lost while the command ran, the status says so already.
      if (status !== undefined && isLockError(error)) return status;
      if (stopped.signal.aborted) return stopped.signal.reason as number;
      throw error;
    }
  });
  // A shell leaves its loop after Ctrl-C, and systemd calls a stop clean, only if the program has died by the signal.
  return [...received].find((signal) => statusOf(signal) === exit) ?? exit;
}

/** Reports what has gone wrong, if anything has. */
function statusOfEnd(end: CommandEnd | Loss, [program]: readonly string[], { json }: BackendOptions): number {
  if (typeof end === "number") return end;
  if ("reason" in end) {
    report(`${end.reason}; the command does not run any more`, json);
    return exitStatus.lost;
  }
  const isMissing = end.code === "ENOENT";
  report(`${JSON.stringify(program)}: ${isMissing ? "command not found" : `cannot run it (${end.code})`}`, json);
  return isMissing ? exitStatus.notFound : exitStatus.cannotRun;
}
