import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeOnExit } from "../processes/watchdog.js";

/**
 * Holds the path of the data templates that a test run shares. If it is unset, each server initializes its own data.
 */
const templatesVariable = "DLOCK_TEMPLATES";

/** Lets all servers of a test run copy their initial data from shared templates. Returns a cleanup function. */
export function shareDataTemplates(): () => void {
  const folder = mkdtempSync(join(tmpdir(), "dlock-templates-"));
  // Each server runs as its own user and needs write access to this folder.
  chmodSync(folder, 0o1777);
  const cancelCleanup = removeOnExit({ kind: "folder", path: folder });
  process.env[templatesVariable] = folder;
  return () => {
    delete process.env[templatesVariable];
    rmSync(folder, { recursive: true, force: true });
    cancelCleanup();
  };
}

/**
 * Returns shell commands that create the folder `db`. They copy the template `name` if another server of this run has
 * saved it, and otherwise run the commands in `initialize`.
 */
export const copyOrInitializeData = (name: string, initialize: string): string => `
made="$${templatesVariable}/${name}"
if [ -n "$${templatesVariable}" ] && [ -d "$made" ]; then
  cp -a "$made" db
else
  ${initialize}
  if [ -n "$${templatesVariable}" ] && mkdir "$made.claim" 2>/dev/null; then cp -a db "$made.new" && mv "$made.new" "$made"; fi
fi
`;
