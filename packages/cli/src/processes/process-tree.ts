import { hasVariable, type ProcessEntry, processTable } from "./process-table.js";
import { setTimeout as delay } from "node:timers/promises";

/** The attributes that identify a command's processes among all others. */
export interface CommandIdentity {
  /** A unique `NAME=value` in the command's environment, which its children inherit. */
  readonly variable: string;
  /**
   * dlock's session ID, if the command shares that session to keep the terminal. Otherwise the command leads its own
   * session.
   */
  readonly sharedSession?: number | undefined;
  /** `undefined` until the command has started. */
  readonly pid?: number | undefined;
}

/**
 * A command and its descendants. Signalling a process group would miss some of them, because `timeout` and shells with
 * job control create their own groups. A daemon that has left both its parent and the session no longer counts as part
 * of the command.
 */
export class ProcessTree {
  readonly #identity: CommandIdentity;
  /**
   * The start time of each process seen in the tree, by PID. This keeps a process in the tree after its parent exits.
   */
  readonly #seen = new Map<number, string>();

  constructor(identity: CommandIdentity) {
    this.#identity = identity;
  }

  /** Sends the signals to every process in the tree. Returns false if the tree is empty. */
  signal(...signals: readonly NodeJS.Signals[]): boolean {
    const { pid, sharedSession } = this.#identity;
    // Listing processes can be slow on a busy machine, so first stop the command's group, which contains most of them.
    const isUrgent = signals.includes("SIGKILL") && pid !== undefined && sharedSession === undefined;
    if (isUrgent) sendSignal(-pid, "SIGSTOP");
    const members = this.#members();
    for (const signal of signals) {
      for (const member of members) sendSignal(member.pid, signal);
    }
    return members.length > 0;
  }

  #members(): readonly ProcessEntry[] {
    const table = processTable();
    const members = new Set(table.filter((entry) => this.#isRoot(entry)));
    // Breadth-first traversal: iterating over a Set also visits the entries that are added along the way.
    for (const { pid, started } of members) {
      this.#seen.set(pid, started);
      for (const entry of table) {
        if (entry.parent === pid) members.add(entry);
      }
    }
    return [...members];
  }

  #isRoot({ pid, session, started }: ProcessEntry): boolean {
    const { variable, sharedSession, pid: command } = this.#identity;
    if (pid === command || session === command || this.#seen.get(pid) === started) return true;
    return (command === undefined || session === sharedSession) && hasVariable(pid, variable);
  }
}

/** Sends a signal. Does nothing if the process has exited or this user lacks permission to signal it. */
export function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // A caller that is waiting for the process to exit simply keeps waiting.
  }
}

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
