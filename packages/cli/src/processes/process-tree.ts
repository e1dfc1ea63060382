import { hasVariable, type ProcessEntry, processTable } from "./process-table.js";

/** The attributes that identify a command's processes among all others. */
export interface CommandMarks {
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
  readonly #marks: CommandMarks;
  /**
   * The start time of each process seen in the tree, by PID. This keeps a process in the tree after its parent exits.
   */
  readonly #seen = new Map<number, string>();

  constructor(marks: CommandMarks) {
    this.#marks = marks;
  }

  /** Sends the signals to every process in the tree. Returns false if the tree is empty. */
  signal(...signals: readonly NodeJS.Signals[]): boolean {
    const { pid, sharedSession } = this.#marks;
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
    const { variable, sharedSession, pid: command } = this.#marks;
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
