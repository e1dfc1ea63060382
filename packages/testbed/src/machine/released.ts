import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { createRequire } from "node:module";
import { delimiter, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";

/** The released versions, oldest first. */
export const releases = [
  "0.1.0",
  "0.2.0",
  "0.3.0",
  "0.4.0",
  "0.5.0",
  "0.6.0",
  "0.7.0",
  "0.8.0",
  "0.9.0",
  "0.10.0",
  "0.11.0",
  "0.12.0",
] as const;
export type Release = (typeof releases)[number];

/** Must match the table in SUPPORT.md. */
const commits: Readonly<Record<Release, string>> = {
  "0.1.0": "6afe1c5",
  "0.2.0": "8d56bfed",
  "0.3.0": "c93a9afb",
  "0.4.0": "877252c6",
  "0.5.0": "9b0cf7f2",
  "0.6.0": "8de01dd1",
  "0.7.0": "f57c345b",
  "0.8.0": "37960234",
  "0.9.0": "9cafa45e",
  "0.10.0": "8dcb590b",
  "0.11.0": "9a1b30ac",
  "0.12.0": "72ad0b59",
};

const root = fileURLToPath(new URL("../../..", import.meta.url));
/** The packages that a release may have, in build order. */
const buildOrder = ["core", "conformance", "redis", "sql", "zookeeper", "mongodb", "nestjs"];
/** The path names the packages, so that a build with fewer of them is not reused. */
const cache = join(root, "node_modules", ".cache", "dlock-released", buildOrder.join("-"));

/**
 * Returns a `require` that loads the packages of a release or of any commit. If the Git history lacks that commit, it
 * prints a warning and returns `undefined`.
 *
 * ```ts
 * describe.each(releases)("a fleet with %s", (release) => {
 *   const old = released(release);
 *   test.runIf(old)("has one holder", async () => {
 *     const { createLocks } = old?.("@dlock/core") as typeof import("@dlock/core");
 * ```
 *
 * A child process can import `old.resolve("@dlock/core")`. The first call builds the packages, and later calls reuse
 * the build.
 */
export function released(release: string): NodeJS.Require | undefined {
  const folder = releaseFolder(release);
  return folder === undefined ? undefined : createRequire(join(folder, "package.json"));
}

/** Like `released`, but returns the folder that contains the built `packages`. */
export function releaseFolder(release: string): string | undefined {
  const commit = commits[release as Release] ?? release;
  const folder = join(cache, commit);
  if (!existsSync(folder)) {
    if (!isInHistory(commit)) {
      console.warn(
        `Skipping the compatibility tests for ${release}, which this clone's history lacks. Run: git fetch --unshallow`,
      );
      return undefined;
    }
    build(commit, folder);
  }
  return folder;
}

function isInHistory(commit: string): boolean {
  try {
    execFileSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root, stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

/** Builds in a temporary folder and then renames it, because several test processes may build at the same time. */
function build(commit: string, target: string): void {
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, "building-"));
  try {
    // The build scripts are in `scripts` up to 0.3.0, and in `tools/scripts` after it.
    const candidates = ["packages", "scripts", "tools/scripts", "tsconfig.base.json"];
    const listing = execFileSync("git", ["ls-tree", "--name-only", commit, ...candidates], { cwd: root });
    const sources = listing.toString().trim().split("\n");
    const archive = execFileSync("git", ["archive", commit, ...sources], { cwd: root, maxBuffer: 2 ** 30 });
    execFileSync("tar", ["x"], { cwd: folder, input: archive });
    const packages = buildOrder.filter((name) => existsSync(join(folder, "packages", name)));
    for (const name of packages) link(folder, `@dlock/${name}`, join(folder, "packages", name));
    for (const name of packages) {
      const cwd = join(folder, "packages", name);
      const manifest = JSON.parse(readFileSync(join(cwd, "package.json"), "utf8"));
      linkDrivers(folder, { ...manifest.devDependencies, ...manifest.dependencies });
      const PATH = [join(root, "node_modules", ".bin"), process.env["PATH"]].join(delimiter);
      // Skip type checking, which already passed when the version was released.
      const command = manifest.scripts.build.replace(/^.*?\btsc /, "tsc --noCheck ");
      execFileSync("sh", ["-c", command], { cwd, env: { ...process.env, PATH }, encoding: "utf8" });
    }
    renameSync(folder, target);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    if (!existsSync(target)) throw error;
  }
}

/** Links the release to the dependencies that the workspace has installed, so that the build needs no network. */
function linkDrivers(folder: string, dependencies: Record<string, string>): void {
  for (const name of Object.keys(dependencies).filter((dependency) => !dependency.startsWith("@dlock/"))) {
    const candidates = readdirSync(join(root, "packages")).map((workspace) =>
      join(root, "packages", workspace, "node_modules", name),
    );
    const installed = candidates.find((path) => existsSync(path));
    if (installed !== undefined) link(folder, name, installed);
  }
}

function link(folder: string, name: string, to: string): void {
  const path = join(folder, "node_modules", name);
  if (existsSync(path)) return;
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(relative(dirname(path), to), path);
}
