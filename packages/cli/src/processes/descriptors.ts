import { constants, fstatSync, readdirSync, readlinkSync } from "node:fs";
import { readProcessFile } from "./process-table.js";

/** The file behind each descriptor, read when dlock loads: it has opened no files or sockets of its own by then. */
const filesAtStart = new Map(foreignDescriptors().map((fd) => [fd, fileOf(fd)]));

/** Returns the descriptors above 2 that dlock has inherited. Only Linux tells them. */
export function inheritedDescriptors(): readonly number[] {
  // A module that NODE_OPTIONS preloads may have closed one, and its number may now be the connection of the lock.
  return [...filesAtStart].filter(([fd, file]) => file !== undefined && file === fileOf(fd)).map(([fd]) => fd);
}

/**
 * Node marks inherited descriptors close-on-exec like its own, so this leaves out those of its event loops: anonymous
 * inodes, and pipes of which it has both ends. The job server of make is such a pipe too, but the parent also has that.
 */
function foreignDescriptors(): readonly number[] {
  const own = [...targetsOf(process.pid)].filter(([fd]) => fd > 2);
  const ofParent = new Set(targetsOf(process.ppid).values());
  // An event loop is the first thing that Node opens, and it gets the lowest free number.
  const firstOfNode = Math.min(...own.filter(([, target]) => target === "anon_inode:[eventpoll]").map(([fd]) => fd));
  const belongsToNode = (fd: number, target: string): boolean => {
    if (fd < firstOfNode) return false;
    if (target.startsWith("anon_inode:")) return true;
    if (!target.startsWith("pipe:") || ofParent.has(target)) return false;
    const modes = own.filter(([, other]) => other === target).map(([end]) => accessModeOf(end));
    return modes.includes(constants.O_RDONLY) && modes.includes(constants.O_WRONLY);
  };
  return own.filter(([fd, target]) => !belongsToNode(fd, target)).map(([fd]) => fd);
}

/** Returns `O_RDONLY`, `O_WRONLY` or `O_RDWR` for a descriptor of dlock. */
export function accessModeOf(fd: number): number {
  const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(readProcessFile(process.pid, `fdinfo/${fd}`)) ?? [];
  return Number.parseInt(flags, 8) & (constants.O_WRONLY | constants.O_RDWR);
}

/** Returns what each descriptor of a process refers to, such as a path or `pipe:[4711]`. */
export function targetsOf(pid: number): ReadonlyMap<number, string> {
  const targets = new Map<number, string>();
  for (const fd of unlessUnreadable(() => readdirSync(`/proc/${pid}/fd`)) ?? []) {
    const target = unlessUnreadable(() => readlinkSync(`/proc/${pid}/fd/${fd}`));
    if (target !== undefined) targets.set(Number(fd), target);
  }
  return targets;
}

function fileOf(fd: number): string | undefined {
  const stats = unlessUnreadable(() => fstatSync(fd, { bigint: true }));
  return stats && `${stats.dev}:${stats.ino}`;
}

/** A descriptor may be closed by now, and a process may belong to another user. */
function unlessUnreadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
