import { chmodSync, cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { root } from "../../scripts/run.mjs";

const copied = [
  "packages",
  "tools/chaos",
  "tools/scripts",
  "tools/simulation",
  "package.json",
  "tsconfig.base.json",
  "vitest.config.ts",
];

/** Calls `work` with a copy of the built packages in which it may break sources, and removes the copy afterwards. */
export async function inWorkingCopy(work) {
  const copy = mkdtempSync(join(tmpdir(), "dlock-copy-"));
  const remove = () => rmSync(copy, { recursive: true, force: true });
  // An interrupt ends the process at once.
  process.on("exit", remove);
  try {
    // Some tests run programs as another user.
    chmodSync(copy, 0o755);
    const options = { recursive: true, verbatimSymlinks: true, filter: (path) => basename(path) !== ".turbo" };
    for (const name of copied) cpSync(join(root, name), join(copy, name), options);
    mkdirSync(join(copy, "node_modules"));
    for (const name of readdirSync(join(root, "node_modules"))) {
      const [from, to] = [join(root, "node_modules", name), join(copy, "node_modules", name)];
      // These two are large, and nothing in them is broken.
      if (name === ".pnpm" || name === ".cache") symlinkSync(from, to);
      else cpSync(from, to, options);
    }
    return await work(copy);
  } finally {
    process.off("exit", remove);
    remove();
  }
}
