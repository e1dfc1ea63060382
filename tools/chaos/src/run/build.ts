import { spawnSync } from "node:child_process";

/** Number of commits of `packages/` by which the build of a cell may differ from the last one. */
export const mostBehind = 5;

/** What a build is made of. */
const sources = [":/packages", ":/tools/chaos/src"];

/** Returns the commit that is checked out, with `-dirty` if the packages or this program differ from it; `unknown` outside of git. */
export function currentCommit(): string {
  const commit = git("rev-parse", "--short=8", "HEAD");
  if (commit === undefined) return "unknown";
  return git("status", "--porcelain", "--", ...sources) ? `${commit}-dirty` : commit;
}

/** Returns true if few enough commits of `packages/` lie between two builds. False for a build that git does not know, such as a dirty one. */
export function isRecent(commit: string, current: string): boolean {
  return Number(git("rev-list", "--count", `${commit}...${current}`, "--", ":/packages")) <= mostBehind;
}

/** Returns true if two commits have the same packages and the same fault run. False for a build that git does not know. */
export function isSameBuild(commit: string, current: string): boolean {
  return git("diff", "--quiet", commit, current, "--", ...sources) !== undefined;
}

function git(...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}
