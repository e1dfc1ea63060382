import { constants, fstatSync, readdirSync, readlinkSync } from "node:fs";
import { readProcessFile } from "./process-table.js";

/** The file behind each inherited descriptor. */
const filesAtStart = new Map<number, string | undefined>();

/** Call this before dlock opens any file or socket itself. */
export function recordInheritedDescriptors(): void {
  for (const fd of foreignDescriptors()) filesAtStart.set(fd, fileOf(fd));
}

/** Returns the descriptors above 2 that dlock inherited. This needs /proc, so it returns none outside Linux. */
export function inheritedDescriptors(): readonly number[] {
  // A module preloaded through NODE_OPTIONS may have closed a descriptor, and the backend connection may have reused
  // its number. Comparing the files keeps that connection from leaking to the command.
  return [...filesAtStart].filter(([fd, file]) => file !== undefined && file === fileOf(fd)).map(([fd]) => fd);
}

/**
 * Returns the open descriptors above 2 that Node did not open itself. Node sets close-on-exec on inherited descriptors
 * too, so that flag cannot identify them. Instead, this excludes what event loops use: anonymous inodes, and pipes
 * whose both ends are open in this process. Make's jobserver is such a pipe too, but it is kept because the parent
 * process also has it open.
 */
function foreignDescriptors(): readonly number[] {
  const own = [...targetsOf(process.pid)].filter(([fd]) => fd > 2);
  const parentTargets = new Set(targetsOf(process.ppid).values());
  // Node opens its epoll descriptor first and gets the lowest free number, so all lower descriptors are inherited.
  const firstNodeFd = Math.min(...own.filter(([, target]) => target === "anon_inode:[eventpoll]").map(([fd]) => fd));
  const belongsToNode = (fd: number, target: string): boolean => {
    if (fd < firstNodeFd) return false;
    if (target.startsWith("anon_inode:")) return true;
    if (!target.startsWith("pipe:") || parentTargets.has(target)) return false;
    const modes = own.filter(([, otherTarget]) => otherTarget === target).map(([end]) => accessModeOf(end));
    return modes.includes(constants.O_RDONLY) && modes.includes(constants.O_WRONLY);
  };
  return own.filter(([fd, target]) => !belongsToNode(fd, target)).map(([fd]) => fd);
}

/** Returns `O_RDONLY`, `O_WRONLY` or `O_RDWR` for a descriptor of this process. */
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

/**
 * Returns `undefined` if `read` throws: the descriptor may have been closed, or the process may belong to another user.
 */
function unlessUnreadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
