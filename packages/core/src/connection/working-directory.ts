import { isAbsolute, resolve } from "node:path";
import { LockConfigError } from "../errors/errors.js";

/** Returns the working directory, or `undefined` if it has been deleted, in which case `process.cwd()` throws. */
export function workingDirectory(): string | undefined {
  try {
    return process.cwd();
  } catch {
    return undefined;
  }
}

/**
 * Resolves a path against the working directory. Throws `LockConfigError` if the path is relative and that directory
 * has been deleted.
 */
export function wholePath(path: string): string {
  const folder = isAbsolute(path) ? "" : workingDirectory();
  if (folder !== undefined) return resolve(folder, path);
  const accepted =
    "one that exists: it was deleted; DLOCK_URL, or DLOCK_CONFIG with the whole path of a file, needs none";
  throw new LockConfigError("working directory", undefined, accepted);
}
