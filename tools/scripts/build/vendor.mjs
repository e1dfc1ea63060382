// Puts tarballs into the folder `vendor` of a user's project, and installs them from there.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { run } from "../run.mjs";
import { published } from "./tarballs.mjs";

const sections = ["dependencies", "devDependencies", "optionalDependencies"];
const filesOfManagers = {
  pnpm: ["pnpm-lock.yaml", "pnpm-workspace.yaml"],
  yarn: ["yarn.lock", ".yarnrc.yml"],
  bun: ["bun.lock", "bun.lockb"],
  npm: ["package-lock.json"],
};

/**
 * Installs core and the named packages, and upgrades those that the project already has from tarballs. `pack` works
 * like that of tarballs.mjs. Resolves with what the user has to do next.
 */
export async function installInto(project, names, pack) {
  const { text, manifest } = readManifest(project);
  const manager = packageManagerOf(project);
  if (manager === "npm") checkWorkspace(project);
  const wanted = published.filter((name) => ["core", ...names].includes(name) || hasTarball(manifest, name));
  const before = wanted.flatMap((name) => vendored(manifest, name));
  await addTarballs(project, manifest, wanted, pack);
  const after = wanted.flatMap((name) => vendored(manifest, name));
  const updated = `${JSON.stringify(manifest, null, /^[ \t]+/m.exec(text)?.[0] ?? 2)}\n`;
  writeFileSync(join(project, "package.json"), text.includes("\r\n") ? updated.replaceAll("\n", "\r\n") : updated);

  const hasFailed = manager === "npm" && (await run("npm", ["install"], { cwd: project })).status !== 0;
  const [kept, dropped] = hasFailed ? [before, after] : [after, before];
  for (const file of dropped.filter((each) => !kept.includes(each))) rmSync(join(project, file), { force: true });
  if (hasFailed) {
    writeFileSync(join(project, "package.json"), text);
    throw new Error("npm could not install the packages. Fix the error above and try again.");
  }
  if (manager === "npm") return `Installed in ${project}. Commit its vendor folder, package.json and lockfile.`;
  return `The tarballs are in ${join(project, "vendor")}. To install them, run this in ${project}:\n\n${manager} install`;
}

function readManifest(folder) {
  const file = join(folder, "package.json");
  const text = existsSync(file) ? readFileSync(file, "utf8") : '{\n  "private": true\n}\n';
  try {
    // `trim` removes the byte order mark that some Windows editors write.
    return { text, manifest: JSON.parse(text.trim()) };
  } catch (error) {
    throw new Error(`${file} is not valid JSON: ${error.message}`, { cause: error });
  }
}

/** Above the project, only the root of a workspace counts, because a home folder often has a stray lockfile. */
function packageManagerOf(project, folder = project) {
  const { packageManager, devEngines, workspaces } = readManifest(folder).manifest;
  const has = (file) => existsSync(join(folder, file));
  const declared = packageManager?.split("@")[0] ?? devEngines?.packageManager?.name;
  const manager = declared ?? Object.keys(filesOfManagers).find((name) => filesOfManagers[name].some(has));
  if (manager !== undefined && (folder === project || workspaces || has("pnpm-workspace.yaml"))) return manager;
  return dirname(folder) === folder ? "npm" : packageManagerOf(project, dirname(folder));
}

/** npm takes two tarballs of one package in a workspace for a conflict, or silently keeps the older one. */
function checkWorkspace(project, folder = project) {
  const lockfile = join(folder, "package-lock.json");
  if (!readManifest(folder).manifest.workspaces || !existsSync(lockfile)) {
    if (dirname(folder) !== folder) checkWorkspace(project, dirname(folder));
    return;
  }
  const paths = Object.keys(JSON.parse(readFileSync(lockfile, "utf8")).packages ?? {});
  const members = paths.filter((path) => !path.includes("node_modules")).map((path) => resolve(folder, path));
  const usesTarballs = (member) => published.some((name) => hasTarball(readManifest(member).manifest, name));
  const others = members.filter((member) => member !== project && usesTarballs(member));
  if (others.length === 0) return;
  throw new Error(
    `In an npm workspace, only one package.json can name dlock's tarballs, but so does that of ${others.join(" and ")}. ` +
      `Remove the @dlock entries from the members, and name the workspace's root and all packages that they need: ${folder}`,
  );
}

function hasTarball(manifest, name) {
  return sectionsWith(manifest, name).some((section) => manifest[section][`@dlock/${name}`].endsWith(".tgz"));
}

function sectionsWith(manifest, name) {
  return sections.filter((section) => manifest[section]?.[`@dlock/${name}`] !== undefined);
}

/** Returns the tarballs in `vendor` from which the project has a package. */
function vendored(manifest, name) {
  const specs = sectionsWith(manifest, name).map((section) =>
    manifest[section][`@dlock/${name}`].replaceAll("\\", "/"),
  );
  return specs.flatMap((spec) => /^(?:file:)?(?:\.\/)?(vendor\/[^/]+\.tgz)$/.exec(spec)?.[1] ?? []);
}

/** Writes the tarballs, and points the manifest at them. */
async function addTarballs(project, manifest, names, pack) {
  const packed = mkdtempSync(join(tmpdir(), "dlock-pack-"));
  try {
    for (const [name, path] of Object.entries(await pack(packed, names))) {
      const content = readFileSync(path);
      // Package managers go by the file's name, so they would keep an earlier build that has the same version.
      const hash = createHash("sha256").update(content).digest("hex").slice(0, 8);
      const file = `vendor/${basename(path, ".tgz")}-${hash}.tgz`;
      mkdirSync(join(project, "vendor"), { recursive: true });
      writeFileSync(join(project, file), content);
      const old = vendored(manifest, name);
      for (const overrides of [manifest.overrides, manifest.resolutions, manifest.pnpm?.overrides]) {
        const spec = overrides?.[`@dlock/${name}`];
        if (old.some((each) => spec?.endsWith?.(each))) overrides[`@dlock/${name}`] = `file:${file}`;
      }
      const found = sectionsWith(manifest, name);
      for (const section of found.length > 0 ? found : ["dependencies"]) {
        manifest[section] = { ...manifest[section], [`@dlock/${name}`]: `file:${file}` };
      }
    }
  } finally {
    rmSync(packed, { recursive: true, force: true });
  }
}
