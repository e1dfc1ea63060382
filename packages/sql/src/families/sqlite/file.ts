import { accessSync, constants, lstatSync, readFileSync, type Stats, statSync } from "node:fs";

/** Returns a path's stats, or `undefined` if it does not exist or this process cannot access it. */
export function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/** Returns true for a symlink whose target does not exist. */
export function isDanglingLink(path: string): boolean {
  try {
    // `lstatSync` throws if there is not even a symlink at the path.
    return statsOf(path) === undefined && lstatSync(path).isSymbolicLink();
  } catch {
    return false;
  }
}

export function isSameFile(a: Stats | undefined, b: Stats | undefined): boolean {
  return a !== undefined && a.ino === b?.ino && a.dev === b.dev;
}

/** Returns true if this process can create files in the directory. */
export function isWritable(directory: string): boolean {
  return accessErrorCode(directory, constants.W_OK | constants.X_OK) === undefined;
}

/** Returns the first of the database, `-wal` and `-shm` files that this process cannot both read and write. */
export function inaccessibleFile(database: string): string | undefined {
  const files = ["", "-wal", "-shm"].map((end) => database + end);
  // A missing file is not a problem, because SQLite creates and deletes these files as needed.
  return files.find((file) => ![undefined, "ENOENT"].includes(accessErrorCode(file, constants.R_OK | constants.W_OK)));
}

/** Returns the error code from access(2), or `undefined` if this process has the permissions. */
function accessErrorCode(path: string, mode: number): string | undefined {
  try {
    accessSync(path, mode);
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? "";
  }
}

/** Returns true if the file itself is a mount point, as with a container's single-file bind mount. Linux only. */
export function isMounted(file: string): boolean {
  try {
    // The fifth field of mountinfo is the mount point, with whitespace and backslashes escaped in octal.
    const mountPoint = file.replace(/[ \t\n\\]/g, (space) => `\\${space.charCodeAt(0).toString(8).padStart(3, "0")}`);
    const mounts = readFileSync("/proc/self/mountinfo", "utf8").split("\n");
    return mounts.some((mount) => mount.split(" ")[4] === mountPoint);
  } catch {
    return false;
  }
}
