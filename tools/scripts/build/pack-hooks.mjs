// The `prepack` script of the package in the working directory.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { replaceLinks } from "../replace-links.mjs";
import { root, run } from "../run.mjs";

const { files, publishConfig, repository } = JSON.parse(readFileSync("package.json", "utf8"));
await buildIfMissing();
// `helpUrl` names this file.
if (files.includes("errors.md")) writeFileSync("errors.md", withoutDeadLinks(join(root, "docs/errors.md"), []));
copyTo(publishConfig.directory);

/** pnpm packs a fresh clone when an application installs the package from git. */
async function buildIfMissing() {
  if (existsSync("dist")) return;
  const { status } = await run("pnpm", ["run", "build"], { cwd: process.cwd() });
  if (status !== 0) process.exit(status);
}

/**
 * Returns a page whose links to files that are not `packed` lead to the public repository. Until the package has that
 * address, they name their file as text.
 */
function withoutDeadLinks(page, packed) {
  return replaceLinks(readFileSync(page, "utf8"), (text, target) => {
    if (/^(?:#|\w+:)/.test(target) || packed.includes(target.split("#")[0])) return undefined;
    const path = relative(root, resolve(dirname(page), target)).replaceAll(sep, "/");
    if (repository !== undefined) return `[${text}](${repository.url.replace(/^git\+|\.git$/g, "")}/blob/main/${path})`;
    // A reader would take that name for the package's own README.
    return path === "README.md" ? text : `${text} (${path})`;
  });
}

/** pnpm packs this copy of the package, so that the files in the tarball can differ from those in the repository. */
function copyTo(folder) {
  const listed = files.filter((pattern) => !/^(?:!|dist\b)/.test(pattern));
  // turbo restores a cached build without emptying `dist`, which may thus have the bundles of another commit.
  const built = JSON.parse(readFileSync("dist/files.json", "utf8")).map((file) => join("dist", file));
  const packed = ["package.json", "README.md", "LICENSE", ...listed, ...built];
  mkdirSync(folder, { recursive: true });
  // Another process may be packing the same folder, so it is never emptied.
  for (const old of readdirSync(folder, { recursive: true }).filter((file) => !packed.includes(file))) {
    if (statSync(join(folder, old), { throwIfNoEntry: false })?.isFile()) rmSync(join(folder, old), { force: true });
  }
  for (const file of packed) replace(join(folder, file), packedContent(file, packed), statSync(file).mode);
}

function packedContent(file, packed) {
  if (file.endsWith(".md")) return withoutDeadLinks(file, packed);
  // Tests and editors follow source maps to `src`. Users have no `src`, and some bundlers warn about a missing map.
  if (existsSync(`${file}.map`)) return readFileSync(file, "utf8").replace(/\n\/\/# sourceMappingURL=.*\s*$/, "\n");
  return readFileSync(file);
}

/** Another `pnpm pack` may read the file meanwhile, so it is replaced in one step. */
function replace(file, content, mode) {
  const temporary = join("dist", `${process.pid}.new`);
  writeFileSync(temporary, content, { mode });
  mkdirSync(dirname(file), { recursive: true });
  renameSync(temporary, file);
}
