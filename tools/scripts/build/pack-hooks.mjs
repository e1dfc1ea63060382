// `prepack` and `postpack` of the package in the working directory.
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { root, run } from "../run.mjs";

const { files } = JSON.parse(readFileSync("package.json", "utf8"));
if (process.argv[2] === "prepack") {
  await buildIfMissing();
  if (files.includes("errors.md")) copyErrorReference();
  linkSourceMaps(false);
} else {
  linkSourceMaps(true);
}

/** pnpm packs a fresh clone when an application installs the package from git. */
async function buildIfMissing() {
  if (existsSync("dist")) return;
  const { status } = await run("pnpm", ["run", "build"], { cwd: process.cwd() });
  if (status !== 0) process.exit(status);
}

/** `helpUrl` names this file. The other pages of the manual are not in the package, so links to them become text. */
function copyErrorReference() {
  const page = readFileSync(join(root, "docs/errors.md"), "utf8");
  const linkToOtherPage = /\[([^\]]+)\]\((?!#|\w+:)([^)]+)\)/g;
  const copy = page.replaceAll(linkToOtherPage, (_, text, path) => `${text} (${posix.join("docs", path)})`);
  writeFileSync("errors.md", copy);
}

/** Tests and editors follow source maps to `src`. Users have no `src`, and some bundlers warn about a missing map. */
function linkSourceMaps(isLinked) {
  const built = readdirSync("dist", { recursive: true }).map((file) => join("dist", file));
  for (const file of built.filter((each) => existsSync(`${each}.map`))) {
    const code = readFileSync(file, "utf8").replace(/\n\/\/# sourceMappingURL=.*\s*$/, "\n");
    // A running test may read the file meanwhile, so it is replaced in one step.
    writeFileSync(`${file}.new`, isLinked ? `${code}//# sourceMappingURL=${basename(file)}.map\n` : code);
    renameSync(`${file}.new`, file);
  }
}
