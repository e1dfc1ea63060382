import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeOnExit } from "../processes/watchdog.js";
import type { Backend } from "./software.js";

// Holds the path of the record file. Test processes inherit the variable and append to that file.
const recordVariable = "DLOCK_TESTBED_RECORD";

/** Records that a test started a server or used an external one, for the summary at the end of the run. */
export function recordServer(backend: Backend, how: string): void {
  const file = process.env[recordVariable];
  if (file) appendFileSync(file, `${backend}\t${how}\n`);
}

/**
 * Starts recording the servers that this process and its children use. The returned function stops recording and
 * returns the records.
 */
export function recordServers(): () => readonly { readonly backend: string; readonly how: string }[] {
  const folder = mkdtempSync(join(tmpdir(), "dlock-record-"));
  const file = join(folder, "servers");
  const cancelCleanup = removeOnExit({ kind: "folder", path: folder });
  process.env[recordVariable] = file;
  appendFileSync(file, "");
  return () => {
    const lines = readFileSync(file, "utf8").split("\n").slice(0, -1);
    rmSync(folder, { recursive: true });
    cancelCleanup();
    delete process.env[recordVariable];
    return lines.map((line) => ({
      backend: line.slice(0, line.indexOf("\t")),
      how: line.slice(line.indexOf("\t") + 1),
    }));
  };
}
