// Follows the READMEs and the getting-started page as a new user would: with a fresh clone of the last commit and an
// empty home folder, it runs each documented installation, then the page's first program, and compares the output.
// It then does what a colleague would: `npm ci` in a copy of the project, with an empty cache and without the clone.
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { published } from "../build/tarballs.mjs";
import { root } from "../run.mjs";
import { onServer, snippetsIn } from "../check/snippets/printed.mjs";

/** With fewer, some installations were not found in the pages. */
const minInstallations = 9;

const work = mkdtempSync(join(tmpdir(), "dlock-commands-"));
const [home, clone] = [join(work, "home"), join(work, "dlock")];
/** What a new user has: Node, the programs of the system, and access to the registry. */
const env = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => /proxy|cert|ssl_/i.test(name))),
  PATH: `${dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin`,
  HOME: home,
  npm_config_update_notifier: "false",
  clone,
};
const shell = (script, cwd) => promisify(execFile)("sh", ["-ec", script], { cwd, env, timeout: 1_200_000 });
const emptyFolder = () => mkdtempSync(join(work, "project-"));

/** Runs the commands and then the program in one shell, because the commands set variables and change the folder. */
async function follow(commands, program, cwd) {
  const { code, stop } = await onServer(program.code);
  try {
    writeFileSync(join(work, "program.mjs"), code);
    const remember = `pwd >"${work}/project"\nexport -p >"${work}/variables"`;
    const script = `{\n${commands}} >&2\n${remember}\ncp "${work}/program.mjs" .\nnode program.mjs`;
    expectOutput(await shell(script, cwd), program);
    if (commands.includes("npm run pack")) expectOutput(await runAsColleague(), program);
  } finally {
    await stop();
    rmSync(join(work, "shop"), { recursive: true, force: true });
  }
}

function expectOutput({ stdout }, program) {
  if (stdout !== (program.output ?? stdout)) throw new Error(`The program printed:\n${stdout}`);
}

/** Installs and runs the files that the latest project would commit. */
async function runAsColleague() {
  const script = `
    . "${work}/variables"
    project="$(cat "${work}/project")"
    for file in package.json package-lock.json vendor program.mjs; do mv "$project/$file" .; done
    npm ci --cache "${emptyFolder()}" >&2
    node program.mjs`;
  renameSync(clone, `${clone}-hidden`);
  try {
    return await shell(script, emptyFolder());
  } finally {
    renameSync(`${clone}-hidden`, clone);
  }
}

async function explainsMissingBuild() {
  const folder = emptyFolder();
  await shell('npm install --ignore-scripts "git+file://$clone"', folder);
  const program = `import { createLocks } from "@dlock/core"`;
  for (const command of [`node --input-type=module -e '${program}'`, "node_modules/.bin/dlock --version"]) {
    const { stderr } = await shell(command, folder).catch((failure) => failure);
    if (!stderr.includes("dlock is not built")) throw new Error(`${command} printed:\n${stderr}`);
  }
}

function installationsIn(page, programPage = page) {
  const program = snippetsIn(programPage).find(({ runs }) => runs);
  return snippetsIn(page)
    .filter(({ language, code }) => language === "sh" && /^npm (?:install|run pack) /m.test(code))
    .map(({ code, place }) => {
      const cwd = code.includes("npm run pack") ? () => clone : emptyFolder;
      const commands = code
        .replace(/^npm install "git.*\n/m, "$&test -x node_modules/.bin/dlock\n")
        // This runs before a release, so the registry does not have this version yet.
        .replaceAll(/@dlock\/(\w+)/g, (_, name) => `"$clone"/tarballs/dlock-${name}-*.tgz`);
      return { name: place, step: () => follow(commands, program, cwd()) };
    });
}

const installations = [
  // The README's second installation adds to the project of its first.
  ...installationsIn("README.md").slice(0, 1),
  ...installationsIn("docs/getting-started.md"),
  // The pages of the command and of NestJS have no program that runs by itself.
  ...published
    .filter((name) => name !== "cli" && name !== "nestjs")
    .flatMap((name) => installationsIn(`packages/${name}/README.md`)),
  ...installationsIn("tools/git-install/README.md", "docs/getting-started.md"),
];
const steps = [...installations, { name: "git with --ignore-scripts", step: explainsMissingBuild }];
let failed = installations.length < minInstallations ? 1 : 0;
try {
  mkdirSync(home);
  await promisify(execFile)("git", ["clone", "--quiet", root, clone]);
  // Published pages install from these tarballs.
  if (!snippetsIn("README.md").some(({ code }) => code.includes("npm run pack"))) await shell("npm run pack", clone);
  for (const { name, step } of steps) {
    try {
      await step();
      console.log(`ok     ${name}`);
    } catch (error) {
      failed += 1;
      console.log(`FAILED ${name}\n${error.message}`);
    }
  }
} finally {
  rmSync(work, { recursive: true, force: true });
}
console.log(`${steps.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
