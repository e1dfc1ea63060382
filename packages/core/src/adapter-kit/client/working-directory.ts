import { isAbsolute, resolve } from "node:path";
import { LockConfigError } from "../../errors/config-error.js";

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
export function absolutePath(path: string): string {
  const folder = isAbsolute(path) ? "" : workingDirectory();
  if (folder !== undefined) return resolve(folder, path);
  const message =
    "The working directory has been deleted, so a relative path cannot be resolved. " +
    "Use an absolute path, or set DLOCK_URL, or set DLOCK_CONFIG to an absolute path.";
  throw new LockConfigError({ field: "working directory", accepted: "a directory that exists", message });
}
