import { CommanderError } from "commander";
import type { BackendOptions } from "./backend-options.js";
import { createParser } from "./parser.js";
import { statusOf } from "../processes/command.js";
import { type Exit, exitStatus } from "../terminal/exit-status.js";
import { report } from "../terminal/output.js";
import { setWriteMode } from "../terminal/standard-streams.js";

async function perform({ json }: BackendOptions, action: () => Promise<Exit>): Promise<void> {
  // If the event loop drains before the action settles, Node exits early. That must not count as success.
  process.exitCode = exitStatus.failed;
  try {
    const exit = await action();
    process.exitCode = typeof exit === "number" ? exit : statusOf(exit);
    if (typeof exit !== "number") dieBy(exit);
  } catch (error) {
    report(error, json);
  }
}

/**
 * Flushes stderr, then sends the signal to this process. PID 1 is not killed by its own signal, so it exits with
 * `process.exitCode` instead.
 */
function dieBy(signal: NodeJS.Signals): void {
  process.stderr.write("", () => process.removeAllListeners(signal).kill(process.pid, signal));
}

/** Runs the command that the arguments name, and sets the exit status. */
export function main(version: string): void {
  // The reader may close the pipe early, as in `dlock list | head`.
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    setWriteMode("blocking");
    if (error.code !== "EPIPE") report(error, false);
    process.exit(error.code === "EPIPE" ? statusOf("SIGPIPE") : exitStatus.failed);
  });
  // A closed stderr must not crash dlock, which still has to release the lock.
  process.stderr.on("error", () => {});

  createParser(version, perform)
    .parseAsync()
    .catch((error: unknown) => {
      if (!(error instanceof CommanderError)) throw error;
      process.exitCode = error.exitCode === 0 ? exitStatus.ok : exitStatus.failed;
    });
}
