// The `prepare` script of the repository, which package managers run after an installation.
import { cpSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root, run } from "../run.mjs";
import { published } from "./tarballs.mjs";

const { npm_config_user_agent: agent = "", INIT_CWD: startedIn = root, DLOCK_PREPARED: isLauncher } = process.env;
if (agent.startsWith("pnpm/") && !isLauncher) await buildWorkspace();
// npm runs this script twice in its clone of a git dependency: for its own `npm install` there, as in a contributor's
// working copy, and then for the application's `npm install`.
if (agent.startsWith("npm/") && realpathSync(startedIn) !== root) await buildGitDependency();

/** Editors and Vitest resolve `@dlock/*` to the built files. Code that does not compile must not fail the installation. */
async function buildWorkspace() {
  const { status } = await run("turbo", ["run", "build", "--output-logs=errors-only"]);
  if (status !== 0) console.error("dlock: the packages could not be built. Fix the errors above and run: pnpm build");
}

/**
 * `npm install git+…` installs only the root package. Its dependencies are the folders in tools/git-install, which
 * receive the packages as they are published.
 */
async function buildGitDependency() {
  for (const name of published) {
    const [source, target] = [join(root, "packages", name), join(root, "tools/git-install", name)];
    await runScript(source, "node_modules/typescript/bin/tsc", "-p", "tsconfig.build.json", "--noCheck");
    await runScript(source, "tools/scripts/build/bundle.mjs");
    await runScript(source, "tools/scripts/build/pack-hooks.mjs");
    const manifest = JSON.parse(readFileSync(join(source, "package.json"), "utf8"));
    cpSync(join(source, manifest.publishConfig.directory), target, { recursive: true });
    // The root package links the command: npm reads these manifests too late for the first installation.
    for (const field of ["scripts", "devDependencies", "bin"]) delete manifest[field];
    writeFileSync(join(target, "package.json"), JSON.stringify(manifest, null, 2).replaceAll('"workspace:', '"'));
  }
}

async function runScript(cwd, script, ...args) {
  const { status } = await run(process.execPath, [join(root, script), ...args], { cwd });
  if (status !== 0) process.exit(status);
}
