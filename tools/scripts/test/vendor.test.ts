import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { installInto } from "../build/vendor.mjs";
import { root } from "../run.mjs";

let work: string;
let project: string;
beforeEach(() => {
  work = mkdtempSync(join(tmpdir(), "dlock-vendor-"));
  project = join(work, "my shop & co");
  vi.stubEnv("npm_config_offline", "true");
  vi.stubEnv("npm_config_loglevel", "silent");
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(work, { recursive: true });
});

function write(file: string, content: string | object): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, typeof content === "string" ? content : JSON.stringify(content));
}

const read = (...path: string[]): string => readFileSync(join(...path), "utf8");
const vendor = (): string[] => readdirSync(join(project, "vendor")).map((file) => file.replace(/-\w{8}\.tgz$/, ""));
const buildOf = (name: string, folder = project): string => read(folder, "node_modules/@dlock", name, "build.txt");

/** Packs small packages with the peers of ours. Packing the real ones would rewrite files that other tests read. */
function packer(build: string, version = "1.0.0", extra: object = {}) {
  return async (folder: string, names: readonly string[]): Promise<Record<string, string>> => {
    const entries = names.map((name) => {
      const peer = name === "core" ? "@dlock/sql" : "@dlock/core";
      const peerDependenciesMeta = { "@dlock/sql": { optional: true } };
      const peers = { peerDependencies: { [peer]: `>=${version}` }, peerDependenciesMeta };
      write(join(work, "package/package.json"), { name: `@dlock/${name}`, version, ...peers, ...extra });
      write(join(work, "package/build.txt"), build);
      const tarball = join(folder, `dlock-${name}-${version}.tgz`);
      execFileSync("tar", ["-czf", tarball, "package"], { cwd: work });
      return [name, tarball] as const;
    });
    return Object.fromEntries(entries);
  };
}

test("a repeat upgrades every package from vendor although the version is the same, and a copy installs", async () => {
  await installInto(project, ["sql", "cli"], packer("first"));
  expect(buildOf("sql")).toBe("first");
  await installInto(project, [], packer("second"));
  expect(["core", "sql", "cli"].map((name) => buildOf(name))).toEqual(["second", "second", "second"]);
  expect(vendor()).toEqual(["dlock-cli-1.0.0", "dlock-core-1.0.0", "dlock-sql-1.0.0"]);

  const copy = join(work, "copy");
  cpSync(project, copy, { recursive: true, filter: (path) => !path.endsWith("node_modules") });
  rmSync(project, { recursive: true });
  execFileSync("npm", ["ci", "--cache", join(work, "empty-cache")], { cwd: copy });
  expect(buildOf("sql", copy)).toBe("second");
});

test("an upgrade of tarballs that were copied by hand keeps everything else", async () => {
  write(join(project, "vendor/dlock-redis-0.1.0.tgz"), "not installed");
  await packer("first")(join(project, "vendor"), ["core", "sql"]);
  // Debian's npm 9 rejects a tarball in `overrides`, so the project has Yarn's field for that purpose there.
  const isOldNpm = Number.parseInt(execFileSync("npm", ["--version"], { encoding: "utf8" }), 10) < 10;
  const manifest = {
    scripts: { start: "node ." },
    dependencies: { "@dlock/core": "file:vendor/dlock-core-1.0.0.tgz" },
    devDependencies: { "@dlock/sql": "file:vendor/dlock-sql-1.0.0.tgz" },
    [isOldNpm ? "resolutions" : "overrides"]: { "@dlock/core": "file:vendor/dlock-core-1.0.0.tgz" },
  };
  const before = `${JSON.stringify(manifest, null, "\t")}\n`.replaceAll("\n", "\r\n");
  write(join(project, "package.json"), before);
  execFileSync("npm", ["install"], { cwd: project });

  await installInto(project, [], packer("second", "1.1.0"));
  expect([buildOf("core"), buildOf("sql")]).toEqual(["second", "second"]);
  expect(vendor()).toEqual(["dlock-core-1.1.0", "dlock-redis-0.1.0.tgz", "dlock-sql-1.1.0"]);
  expect(read(project, "package.json").replaceAll(/1\.1\.0-\w{8}/g, "1.0.0")).toBe(before);
});

test("a tarball from outside vendor is upgraded too, and stays where it is", async () => {
  const { sql = "" } = await packer("first")(work, ["sql"]);
  write(join(project, "package.json"), { dependencies: { "@dlock/sql": `file:${sql}` } });
  await installInto(project, [], packer("second"));
  expect([buildOf("sql"), existsSync(sql)]).toEqual(["second", true]);
});

test("an npm workspace in which another package has dlock's tarballs is refused before anything is written", async () => {
  const [first, second] = [join(project, "apps/first"), join(project, "apps/second")];
  write(join(project, "package.json"), { workspaces: ["apps/*"] });
  write(join(first, "package.json"), { name: "first" });
  write(join(second, "package.json"), { name: "second" });
  await installInto(first, [], packer("first"));
  for (const folder of [second, project]) {
    await expect(installInto(folder, [], packer("second"))).rejects.toThrow(first);
    expect(existsSync(join(folder, "vendor"))).toBe(false);
  }
  write(join(first, "package.json"), { name: "first" });
  await installInto(project, [], packer("second"));
  expect(buildOf("core")).toBe("second");
});

test("a failed installation leaves package.json and vendor as they were", async () => {
  await installInto(project, [], packer("first"));
  const state = () => [read(project, "package.json"), readdirSync(join(project, "vendor"))];
  const before = state();
  const broken = packer("second", "1.0.0", { dependencies: { missing: "file:missing.tgz" } });
  await expect(installInto(project, ["sql"], broken)).rejects.toThrow("npm could not install");
  expect(state()).toEqual(before);
});

test.each([
  ["pnpm", "pnpm-lock.yaml", ""],
  ["pnpm", "../pnpm-workspace.yaml", ""],
  ["yarn", "yarn.lock", ""],
  ["yarn", "package.json", { packageManager: "yarn@4.9.0" }],
  ["bun", "bun.lock", ""],
])("a project of %s, known by %s, gets the command to run", async (manager, file, content) => {
  write(join(project, file), content);
  expect(await installInto(project, ["sql"], packer("first"))).toMatch(new RegExp(`\n${manager} install$`));
  expect(read(project, "package.json")).toContain('"@dlock/sql": "file:vendor/dlock-sql-1.0.0-');
  expect(readdirSync(project).filter((name) => /node_modules|package-lock/.test(name))).toEqual([]);
});

test("a stray lockfile above the project does not keep npm from running", async () => {
  write(join(work, "yarn.lock"), "");
  await installInto(project, [], packer("first"));
  expect(buildOf("core")).toBe("first");
});

test.each([
  ["an unknown package", () => [project, "sql", "postgres"], '"postgres" is none of dlock\'s packages: core,'],
  ["a server in place of its adapter", () => [project, "postgres"], 'The adapter for it is "sql".'],
  ["a package in place of the folder", () => ["sql"], "Name your project's folder first"],
])("%s is refused before anything is written", (_, args, message) => {
  const options = { encoding: "utf8", env: { ...process.env, INIT_CWD: root } } as const;
  const { status, stderr } = spawnSync(process.execPath, ["tools/scripts/build/pack.mjs", ...args()], options);
  expect([status, stderr]).toEqual([1, expect.stringContaining(message)]);
  expect([project, join(root, "sql")].filter((folder) => existsSync(folder))).toEqual([]);
});
