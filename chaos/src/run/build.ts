import { spawnSync } from "node:child_process";

/** Number of commits of `packages/` by which the build of a cell may differ from the last one. */
export const mostBehind = 5;

/** Returns the commit that is checked out, with `-dirty` if the packages or this program differ from it; `unknown` outside of git. */
export function currentCommit(): string {
  const commit = git("rev-parse", "--short=8", "HEAD");
  if (commit === undefined) return "unknown";
  return git("status", "--porcelain", "--", ":/packages", ":/chaos/src") ? `${commit}-dirty` : commit;
}

/** Returns true if few enough commits of `packages/` lie between two builds. False for a build that git does not know, such as a dirty one. */
export function isRecent(commit: string, current: string): boolean {
  return Number(git("rev-list", "--count", `${commit}...${current}`, "--", ":/packages")) <= mostBehind;
}

function git(...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}
