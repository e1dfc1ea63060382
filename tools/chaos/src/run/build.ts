import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** The number of commits to `packages/` after which a setup that runs again repeats its cells. */
const maxCommitsBehind = 5;

/** The paths that affect a build, as git pathspecs. */
const sources = [":/packages", ":/tools/chaos/src"];

/**
 * Returns the hash of HEAD, with the suffix `-dirty` if the packages or this tool have uncommitted changes. Returns
 * `unknown` outside a git repository.
 */
export function currentCommit(): string {
  const commit = git("rev-parse", "--short=8", "HEAD");
  if (commit === undefined) return "unknown";
  return git("status", "--porcelain", "--", ...sources) ? `${commit}-dirty` : commit;
}

/** Returns the version of the packages that the workers run. */
export function currentVersion(): string {
  const manifest = new URL("../package.json", import.meta.resolve("@dlock/core"));
  return versionIn(readFileSync(manifest, "utf8"));
}

/**
 * Returns true if at most `maxCommitsBehind` commits to `packages/` separate two builds. Returns false if git does not
 * know one of them, such as a dirty build.
 */
export function isRecent(commit: string, current: string): boolean {
  return Number(git("rev-list", "--count", `${commit}...${current}`, "--", ":/packages")) <= maxCommitsBehind;
}

/** Returns true if both commits belong to the same version. Returns false if git does not know one of them. */
export function isSameVersion(commit: string, current: string): boolean {
  const version = versionAt(commit);
  return version !== undefined && version === versionAt(current);
}

function versionAt(commit: string): string | undefined {
  const manifest = git("show", `${commit}:packages/core/package.json`);
  return manifest === undefined ? undefined : versionIn(manifest);
}

function versionIn(manifest: string): string {
  return (JSON.parse(manifest) as { readonly version: string }).version;
}

/**
 * Returns true if the packages and this tool are identical in both commits. Returns false if git does not know one of
 * them.
 */
export function isSameBuild(commit: string, current: string): boolean {
  return git("diff", "--quiet", commit, current, "--", ...sources) !== undefined;
}

function git(...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}
