// Measures the servers that this process has started. It reads /proc, so it needs Linux and servers outside Docker.
import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { promisify } from "node:util";

interface Process {
  readonly pid: number;
  readonly name: string;
  readonly parent: number;
  /** CPU time in µs, including that of children that have exited. */
  readonly cpu: number;
}

/** The length of a clock tick in /proc, in µs. */
const tick = 10_000;

/** Returns the CPU time of all descendants of this process, in µs. */
export function childrenCpu(): number {
  return descendants().reduce((sum, { cpu }) => sum + cpu, 0);
}

/** Resolves with the live heap, in bytes, of the JVM that this process has started. Needs the JDK's `jcmd`. */
export async function liveJavaHeap(): Promise<number> {
  const java = descendants().find(({ name }) => name === "java");
  if (java === undefined) throw new Error("this process has started no JVM");
  const { stdout } = await promisify(execFile)("jcmd", [String(java.pid), "GC.class_histogram"]);
  return Number(/^Total +\d+ +(\d+)/m.exec(stdout)?.[1]);
}

function descendants(): readonly Process[] {
  const all = readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) ? (read(Number(name)) ?? []) : []));
  const below = (pid: number): readonly Process[] =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...below(child.pid)]);
  return below(process.pid);
}

/** Returns `undefined` if the process has just exited. */
function read(pid: number): Process | undefined {
  try {
    const [, name = "", rest = ""] = /\((.*)\) (.*)/.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? [];
    const fields = rest.split(" ").map(Number);
    return {
      pid,
      name,
      parent: fields[1] ?? 0,
      cpu: tick * fields.slice(11, 15).reduce((sum, ticks) => sum + ticks, 0),
    };
  } catch {
    return undefined;
  }
}
