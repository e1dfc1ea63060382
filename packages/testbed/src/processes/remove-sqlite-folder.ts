import { rmSync } from "node:fs";
import { removeOnExit } from "./watchdog.js";

/**
 * Deletes a folder with SQLite files. libsql keeps a closed file open, and Windows cannot delete an open file, so there
 * the folder is deleted when the process has exited.
 */
export function removeSqliteFolder(path: string): void {
  if (process.platform === "win32") removeOnExit({ kind: "folder", path });
  else rmSync(path, { recursive: true, force: true });
}
