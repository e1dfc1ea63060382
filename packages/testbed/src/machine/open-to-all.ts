import { realpathSync, statSync } from "node:fs";
import { dirname } from "node:path";

/** Returns true if an unprivileged user can reach all of the paths. Home folders often deny access to other users. */
export function isOpenToAll(...paths: readonly string[]): boolean {
  return paths.every((path) => isOpen(realpathSync(path)));
}

function isOpen(path: string): boolean {
  const parent = dirname(path);
  return (statSync(path).mode & 0o001) !== 0 && (parent === path || isOpen(parent));
}
