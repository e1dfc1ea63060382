import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeOnExit } from "../processes/watchdog.js";

/**
 * Holds the path of the data templates that a test run shares. If it is unset, each server initializes its own data.
 */
const variable = "DLOCK_TEMPLATES";

/** Lets all servers of a test run copy their initial data from shared templates. Returns a cleanup function. */
export function shareDataTemplates(): () => void {
  const folder = mkdtempSync(join(tmpdir(), "dlock-templates-"));
  // Each server runs as its own user and needs write access to this folder.
  chmodSync(folder, 0o1777);
  const forget = removeOnExit({ kind: "folder", path: folder });
  process.env[variable] = folder;
  return () => {
    delete process.env[variable];
    rmSync(folder, { recursive: true, force: true });
    forget();
  };
}

/**
 * Returns shell commands that create the folder `db`. They copy the template `name` if another server of this run has
 * saved it, and otherwise run the commands in `initialize`.
 */
export const reuseOrMakeData = (name: string, make: string): string => `
made="$${variable}/${name}"
if [ -n "$${variable}" ] && [ -d "$made" ]; then
  cp -a "$made" db
else
  ${make}
  if [ -n "$${variable}" ] && mkdir "$made.claim" 2>/dev/null; then cp -a db "$made.new" && mv "$made.new" "$made"; fi
fi
`;
