import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { closeSync, openSync } from "node:fs";
import { constants } from "node:os";
import { inheritedDescriptors } from "./descriptors.js";
import { GroupWitness } from "./group-witness.js";
import { ignoringHangup, isUnderNohup } from "./nohup.js";
import { type ProcessEntry, processTable } from "./process-table.js";
import { type CommandMarks, send } from "./process-tree.js";

/** The status of a command as a shell tells it, or the error with which it did not begin. */
export type CommandEnd = number | NodeJS.ErrnoException;

/** The signals that dlock passes on to its command. */
export const forwardedSignals = ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM", "SIGUSR1", "SIGUSR2", "SIGWINCH"] as const;

/** A command with the terminal and the file descriptors that dlock was started with. */
export class Command {
  readonly ignoresHangup: boolean = isUnderNohup();
  readonly #argv: readonly string[];
  readonly #id = randomUUID();
  /** A session of its own would take /dev/tty away, from which sudo and ssh read passwords, and a group of its own would hang on Ctrl-Z. */
  readonly #sharedSession = hasTerminal() ? ownEntry()?.session : undefined;
  #pid: number | undefined;
  #witness: GroupWitness | undefined;
  #isRunning = false;

  constructor(argv: readonly string[]) {
    this.#argv = this.ignoresHangup ? ignoringHangup(argv) : argv;
  }

  get marks(): CommandMarks {
    return { variable: `DLOCK_RUN=${this.#id}`, sharedSession: this.#sharedSession, pid: this.#pid };
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Resolves when the first process of the command has ended. */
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

  /** Passes on a signal that dlock got: one for dlock goes to the first process of the command, and one for its group to the group. */
  async forward(signal: NodeJS.Signals): Promise<void> {
    const isOfKeyboard = signal === "SIGINT" || signal === "SIGQUIT";
    const sharesGroup = this.#sharedSession !== undefined;
    const isForGroup = (await this.#witness?.hasReceived(signal)) ?? (sharesGroup && isOfKeyboard);
    if (this.#pid === undefined || !this.#isRunning) return;
    // A command in the group of dlock has received the signal already, and many programs end immediately at a second one.
    if (isForGroup && sharesGroup) return;
    // A hangup is for the group. A SIGHUP for dlock alone is a request to reload, for a command that handles it.
    if (isForGroup && signal === "SIGHUP" && this.ignoresHangup) return;
    send(isForGroup ? -this.#pid : this.#pid, signal);
  }
}

/** Returns the status of a process that a signal has ended. */
export function statusOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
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
