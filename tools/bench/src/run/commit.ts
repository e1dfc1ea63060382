import { execFileSync } from "node:child_process";

/** Returns the short name of the commit that a folder is at. Throws outside of a repository. */
export function commitOf(folder: string): string {
  return execFileSync("git", ["-C", folder, "rev-parse", "--short", "HEAD"], { encoding: "utf8" }).trim();
}
