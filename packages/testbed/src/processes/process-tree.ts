import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { until } from "./until.js";

/** Sends SIGKILL to a process and its descendants, and resolves once they have exited. */
export async function killTree(root: number): Promise<void> {
  const pids = signalTree(root, "SIGSTOP");
  for (const pid of pids) signal(pid, "SIGKILL");
  await until(
    () => pids.every(hasExited),
    10_000,
    () => `process ${root} and its children did not exit`,
  );
}

/**
 * Sends SIGSTOP to a process and its descendants. Resolves once all their threads have stopped, because a running
 * thread could still reply to a client.
 */
export async function pauseTree(root: number): Promise<void> {
  const pids = signalTree(root, "SIGSTOP");
  await until(
    () => pids.every(isStopped),
    10_000,
    () => `process ${root} and its children did not stop`,
  );
}

/** Sends SIGCONT to a process and its descendants. */
export function resumeTree(root: number): void {
  signalTree(root, "SIGCONT");
}

/** A zombie counts as exited. */
function hasExited(pid: number): boolean {
  return statesOf(pid).every((state) => /^[ZX]/.test(state));
}

/** A process that has exited counts as stopped. */
function isStopped(pid: number): boolean {
  return statesOf(pid).every((state) => /^[TtZX]/.test(state));
}

/** Returns the state of each thread on Linux, and the state of the whole process elsewhere. */
function statesOf(pid: number): readonly string[] {
  if (process.platform !== "linux") return fromPs().flatMap(([id, state]) => (id === String(pid) ? [state ?? ""] : []));
  try {
    return readdirSync(`/proc/${pid}/task`).flatMap(
      (thread) => readStat(`/proc/${pid}/task/${thread}/stat`)?.[0] ?? [],
    );
  } catch {
    return [];
  }
}

/** Signals each parent before its children, so that a stopped parent cannot spawn children that the scan misses. */
function signalTree(root: number, name: NodeJS.Signals): readonly number[] {
  const pids = [root];
  signal(root, name);
  for (;;) {
    const children = listProcesses().filter(({ pid, parent }) => pids.includes(parent) && !pids.includes(pid));
    if (children.length === 0) return pids;
    for (const { pid } of children) signal(pid, name);
    pids.push(...children.map(({ pid }) => pid));
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // The process has already exited.
  }
}

interface Process {
  readonly pid: number;
  readonly parent: number;
}

/** Lists the processes of this machine, without zombies. */
function listProcesses(): readonly Process[] {
  // Minimal Linux systems have no `ps`.
  const rows = process.platform === "linux" ? fromProc() : fromPs();
  return rows
    .filter(([, state]) => !/^[ZX]/.test(state ?? ""))
    .map(([pid, , parent]) => ({ pid: Number(pid), parent: Number(parent) }));
}

function fromProc(): readonly (readonly string[])[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const state = readStat(`/proc/${pid}/stat`);
      return state ? [[pid, ...state]] : [];
    });
}

/** Reads the state and the parent's pid from a `stat` file. */
function readStat(file: string): readonly string[] | undefined {
  try {
    const stat = readFileSync(file, "utf8");
    // These fields follow the program name, which is in parentheses and may itself contain parentheses and spaces.
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ", 2);
  } catch {
    // The process has already exited.
    return undefined;
  }
}

function fromPs(): readonly (readonly string[])[] {
  const { stdout } = spawnSync("ps", ["-A", "-o", "pid=,stat=,ppid="], { encoding: "utf8" });
  return stdout.split("\n").map((line) => line.trim().split(/\s+/));
}
