import { execFileSync } from "node:child_process";

/** Returns the short hash of the commit that is checked out in a folder. Throws outside a repository. */
export function commitOf(folder: string): string {
  return execFileSync("git", ["-C", folder, "rev-parse", "--short", "HEAD"], { encoding: "utf8" }).trim();
}
