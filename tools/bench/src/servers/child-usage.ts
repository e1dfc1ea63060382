// Measures the servers that this process has started. It reads /proc, so it needs Linux and servers outside Docker.
import { readdirSync, readFileSync } from "node:fs";

interface Process {
  readonly pid: number;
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

function descendants(): readonly Process[] {
  const all = readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) ? (read(Number(name)) ?? []) : []));
  const below = (pid: number): readonly Process[] =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...below(child.pid)]);
  return below(process.pid);
}

/** Returns `undefined` if the process has just exited. */
function read(pid: number): Process | undefined {
  try {
    const [, rest = ""] = /\(.*\) (.*)/.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? [];
    const fields = rest.split(" ").map(Number);
    return {
      pid,
      parent: fields[1] ?? 0,
      cpu: tick * fields.slice(11, 15).reduce((sum, ticks) => sum + ticks, 0),
    };
  } catch {
    return undefined;
  }
}
