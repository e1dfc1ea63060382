import { realpathSync } from "node:fs";
import { dirname, isAbsolute, relative, resolve, sep } from "node:path";
import type { ProviderContext } from "../contract/provider.js";

/**
 * Warns if a process in a subfolder opens another SQLite file than a process beside the configuration file. The path
 * cannot follow the configuration file instead, because that would split the locks between two releases. The adapter
 * must have accepted `url`.
 */
export function warnOfRelativePath(url: string, configFile: string, context: ProviderContext): void {
  const [, encodedPath] = /^sqlite:([^?#]*)/i.exec(url.trim()) ?? [];
  if (encodedPath === undefined) return;
  const path = decodeURIComponent(encodedPath);
  if (isAbsolute(path) || !isAboveWorkingDirectory(dirname(configFile))) return;
  const problem = `The SQLite path in ${configFile} is relative to the working directory, so this process uses ${resolve(path)}.`;
  const risk = "It does not exclude processes that start in another folder.";
  const remedy = "Write an absolute path, and restart all processes together.";
  context.emit({ code: "RELATIVE_PATH", message: `${problem} ${risk} ${remedy}` });
}

function isAboveWorkingDirectory(folder: string): boolean {
  try {
    // DLOCK_CONFIG may reach the folder through a symbolic link, and on Windows so may the working directory.
    const way = relative(realpathSync(folder), realpathSync("."));
    return way !== "" && way.split(sep)[0] !== ".." && !isAbsolute(way);
  } catch {
    // A sandbox may hide these folders, and a warning must not stop the program.
    return false;
  }
}
