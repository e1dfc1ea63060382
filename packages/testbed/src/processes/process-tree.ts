import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { until } from "./until.js";

/** Sends SIGKILL to a program and to all processes that it has started. Resolves when they are gone. */
export async function killTree(root: number): Promise<void> {
  const family = signalTree(root, "SIGSTOP");
  for (const pid of family) signal(pid, "SIGKILL");
  await until(
    () => family.every(hasEnded),
    10_000,
    () => `process ${root} and its children do not end`,
  );
}

/**
 * Sends SIGSTOP to a program and its descendants. Resolves when all their threads have stopped: a thread that still runs may still answer a
 * client.
 */
export async function pauseTree(root: number): Promise<void> {
  const family = signalTree(root, "SIGSTOP");
  await until(
    () => family.every(standsStill),
    10_000,
    () => `process ${root} and its children do not stop`,
  );
}

/** Sends SIGCONT to a program and its descendants. */
export function resumeTree(root: number): void {
  signalTree(root, "SIGCONT");
}

/** Returns true also for a zombie. */
function hasEnded(pid: number): boolean {
  return statesOf(pid).every((state) => /^[ZX]/.test(state));
}

/** Returns true also for a process that is gone. */
function standsStill(pid: number): boolean {
  return statesOf(pid).every((state) => /^[TtZX]/.test(state));
}

/** Returns the states of the threads of a process; only the state of the process where threads cannot be seen. */
function statesOf(pid: number): readonly string[] {
  if (process.platform !== "linux") return fromPs().flatMap(([id, state]) => (id === String(pid) ? [state ?? ""] : []));
  try {
    return readdirSync(`/proc/${pid}/task`).flatMap((thread) => stateIn(`/proc/${pid}/task/${thread}/stat`)?.[0] ?? []);
  } catch {
    return [];
  }
}

/** Signals the parent first: a stopped process starts no further children. */
function signalTree(root: number, name: NodeJS.Signals): readonly number[] {
  const family = [root];
  signal(root, name);
  for (;;) {
    const more = processes().filter(({ pid, parent }) => family.includes(parent) && !family.includes(pid));
    if (more.length === 0) return family;
    for (const { pid } of more) signal(pid, name);
    family.push(...more.map(({ pid }) => pid));
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // The process is gone.
  }
}

interface Process {
  readonly pid: number;
  readonly parent: number;
}

/** Lists the processes of this machine, without zombies. */
function processes(): readonly Process[] {
  // Small Linux systems have no `ps`.
  const rows = process.platform === "linux" ? fromProc() : fromPs();
  return rows
    .filter(([, state]) => !/^[ZX]/.test(state ?? ""))
    .map(([pid, , parent]) => ({ pid: Number(pid), parent: Number(parent) }));
}

function fromProc(): readonly (readonly string[])[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const state = stateIn(`/proc/${pid}/stat`);
      return state ? [[pid, ...state]] : [];
    });
}

/** Returns the state and the parent's id. */
function stateIn(file: string): readonly string[] | undefined {
  try {
    const stat = readFileSync(file, "utf8");
    // The program's name stands in brackets before this part and may itself contain brackets and spaces.
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ", 2);
  } catch {
    // The process is gone.
    return undefined;
  }
}

function fromPs(): readonly (readonly string[])[] {
  const { stdout } = spawnSync("ps", ["-A", "-o", "pid=,stat=,ppid="], { encoding: "utf8" });
  return stdout.split("\n").map((line) => line.trim().split(/\s+/));
}
