import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";

/** Removes a folder. First runs the shell command `undo` in it, to clean up what a program left elsewhere. */
export async function removeFolder(path: string, undo?: string): Promise<void> {
  if (undo !== undefined && existsSync(path)) {
    spawnSync("sh", ["-c", undo], { cwd: path, stdio: "ignore", timeout: 5_000 });
  }
  await rm(path, { recursive: true, force: true, maxRetries: 10, retryDelay: 50 });
}
