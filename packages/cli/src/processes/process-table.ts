import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";

/** A process that has not ended. */
export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** The same as `group` where the system does not tell it. */
  readonly session: number;
  /** The group that gets the signals of the keyboard. */
  readonly foreground: number;
  /** Tells the process from a later one with the same pid. */
  readonly started: string;
}

const hasProc = existsSync("/proc/self/stat");

/** Returns the processes of this machine, without zombies: in a container, nobody may ever collect those. */
export function processTable(): readonly ProcessEntry[] {
  return hasProc ? tableOfProc() : tableOfPs();
}

/** Returns true if a process began with this `NAME=value` in its environment. Only Linux tells that. */
export function hasVariable(pid: number, variable: string): boolean {
  return readProcessFile(pid, "environ").split("\0").includes(variable);
}

/** The fields are those of proc_pid_stat(5). They follow the name of the program, which may have any character. */
function tableOfProc(): readonly ProcessEntry[] {
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return pids.flatMap((pid) => {
    const stat = readProcessFile(pid, "stat");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const [, parent = 0, group = 0, session = 0, , foreground = 0] = fields.map(Number);
    // A process whose first thread has ended looks like a zombie too.
    const hasEnded = stat === "" || (fields[0] === "Z" && Number(fields[17]) <= 1);
    return hasEnded ? [] : [{ pid, parent, group, session, foreground, started: fields[19] ?? "" }];
  });
}

/** For macOS and BSD. */
export function tableOfPs(): readonly ProcessEntry[] {
  const columns = ["stat", "pid", "ppid", "pgid", "tpgid", "lstart"].flatMap((name) => ["-o", `${name}=`]);
  const lines = execFileSync("/bin/ps", ["-A", ...columns], { encoding: "utf8", maxBuffer: Infinity }).trim();
  return lines.split("\n").flatMap((line) => {
    const [state = "", ...fields] = line.trim().split(/ +/);
    const [pid = 0, parent = 0, group = 0, foreground = 0] = fields.map(Number);
    const started = fields.slice(4).join(" ");
    return state.startsWith("Z") ? [] : [{ pid, parent, group, session: group, foreground, started }];
  });
}

/** Returns an empty string for a process that has ended or belongs to another user, and on systems without /proc. */
export function readProcessFile(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1");
  } catch {
    return "";
  }
}
