import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { closeSync, openSync } from "node:fs";
import { constants } from "node:os";
import { inheritedDescriptors } from "./descriptors.js";
import { GroupWitness } from "./group-witness.js";
import { ignoringHangup, isUnderNohup } from "./nohup.js";
import { type ProcessEntry, processTable } from "./process-table.js";
import { type CommandIdentity, sendSignal } from "./process-tree.js";

/** The command's exit status as a shell would report it, or the error that prevented it from starting. */
export type CommandEnd = number | NodeJS.ErrnoException;

/** The signals that dlock forwards to the command. */
export const forwardedSignals = ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM", "SIGUSR1", "SIGUSR2", "SIGWINCH"] as const;

/** The user's command, run as a child process that inherits dlock's terminal and file descriptors. */
export class Command {
  readonly ignoresHangup: boolean = isUnderNohup();
  readonly #argv: readonly string[];
  readonly #id = randomUUID();
  /**
   * dlock's session ID, or `undefined` without a terminal. With a terminal, the command shares dlock's session and
   * process group. In a new session it would lose /dev/tty, from which sudo and ssh read passwords. In a new group it
   * would hang on Ctrl-Z.
   */
  readonly #sharedSession = hasTerminal() ? ownEntry()?.session : undefined;
  #pid: number | undefined;
  #witness: GroupWitness | undefined;
  #isRunning = false;

  constructor(argv: readonly string[]) {
    this.#argv = this.ignoresHangup ? ignoringHangup(argv) : argv;
  }

  get identity(): CommandIdentity {
    return { variable: `DLOCK_RUN=${this.#id}`, sharedSession: this.#sharedSession, pid: this.#pid };
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Spawns the command. Resolves when its main process exits, even if its children are still running. */
  start(variables: Readonly<Record<string, string>>): Promise<CommandEnd> {
    const [program = "", ...args] = this.#argv;
    const env = { ...process.env, ...variables, DLOCK_RUN: this.#id };
    const descriptors = new Set([0, 1, 2, ...inheritedDescriptors()]);
    const stdio = Array.from({ length: Math.max(...descriptors) + 1 }, (_, fd) =>
      descriptors.has(fd) ? fd : "ignore",
    );
    return new Promise<CommandEnd>((resolve) => {
      this.#witness = new GroupWitness(forwardedSignals);
      const child = spawn(program, args, { stdio, env, detached: this.#sharedSession === undefined });
      this.#pid = child.pid;
      this.#isRunning = child.pid !== undefined;
      child.once("error", resolve);
      child.once("exit", (status, signal) => {
        this.#isRunning = false;
        resolve(signal === null ? (status ?? 0) : statusOf(signal));
      });
    })
      .catch((error: unknown) => error as NodeJS.ErrnoException)
      .finally(() => this.#witness?.end());
  }

  /**
   * Forwards a signal that dlock received. A signal sent to dlock alone goes to the command's main process, and a
   * signal sent to dlock's process group goes to the command's group.
   */
  async forward(signal: NodeJS.Signals): Promise<void> {
    const isKeyboardSignal = signal === "SIGINT" || signal === "SIGQUIT";
    const sharesGroup = this.#sharedSession !== undefined;
    const isForGroup = (await this.#witness?.hasReceived(signal)) ?? (sharesGroup && isKeyboardSignal);
    if (this.#pid === undefined || !this.#isRunning) return;
    // The command is in dlock's group, so it already got the signal. Many programs skip their cleanup on a second one.
    if (isForGroup && sharesGroup) return;
    // Under nohup, drop a real hangup, which goes to the whole group. A SIGHUP sent to dlock alone is a request to
    // reload, and is still forwarded in case the command handles it.
    if (isForGroup && signal === "SIGHUP" && this.ignoresHangup) return;
    sendSignal(isForGroup ? -this.#pid : this.#pid, signal);
  }
}

/** Returns the exit status that a shell reports for a process killed by `signal`. */
export function statusOf(signal: NodeJS.Signals): number {
  // Windows has no SIGPIPE, but a closed pipe gets the same status there as elsewhere.
  return 128 + (signal === "SIGPIPE" ? 13 : constants.signals[signal]);
}

function hasTerminal(): boolean {
  try {
    closeSync(openSync("/dev/tty", "r"));
    return true;
  } catch {
    return false;
  }
}

function ownEntry(): ProcessEntry | undefined {
  return processTable().find(({ pid }) => pid === process.pid);
}
