import { lstatSync } from "node:fs";

/** The write permission bits for group and others. */
const othersWrite = 0o022;

/**
 * Returns the first path that a user other than the current user or root could have written or could still write, or
 * `undefined` if all paths are safe. Symbolic links count as unsafe, and so does every path on a system without POSIX
 * permissions, such as Windows.
 */
export function firstWritableByOthers(paths: readonly string[]): string | undefined {
  const user = process.geteuid?.();
  return paths.find((path) => {
    // A missing path counts as safe: creating it requires write access to its parent directory.
    const { uid = 0, mode = 0 } = lstatSync(path, { throwIfNoEntry: false }) ?? {};
    return user === undefined || (uid !== user && uid !== 0) || (mode & othersWrite) !== 0;
  });
}
