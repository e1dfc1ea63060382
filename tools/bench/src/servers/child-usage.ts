// What the servers use that this process has started. It reads /proc, so it needs Linux, and servers outside of Docker.
import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { promisify } from "node:util";

interface Process {
  readonly pid: number;
  readonly name: string;
  readonly parent: number;
  /** µs, with those of its children that have ended. */
  readonly cpu: number;
}

/** µs in a tick of /proc. */
const tick = 10_000;

/** Returns the µs of processor time that all descendants of this process have used. */
export function childrenCpu(): number {
  return descendants().reduce((sum, { cpu }) => sum + cpu, 0);
}

/** Resolves with the bytes of all objects that are alive in the JVM that this process has started. Needs `jcmd` of a JDK. */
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

/** Returns `undefined` if the process has just ended. */
function read(pid: number): Process | undefined {
  try {
    const [, name = "", rest = ""] = /\((.*)\) (.*)/.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? [];
    const fields = rest.split(" ").map(Number);
    return { pid, name, parent: fields[1] ?? 0, cpu: tick * fields.slice(11, 15).reduce((sum, one) => sum + one, 0) };
  } catch {
    return undefined;
  }
}
