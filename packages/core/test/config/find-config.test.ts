import { execFile, spawnSync } from "node:child_process";
import { chmod, chown, mkdir, mkdtemp, realpath, rename, rm, symlink, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterEach, beforeEach, describe, expect, test } from "vitest";

let root: string;
beforeEach(async () => {
  root = await realpath(await mkdtemp(join(tmpdir(), "dlock-search-")));
});
afterEach(() => rm(root, { recursive: true }));

/** Files by their path below the root; what a configuration is worth shows in the exclusion it leads to. */
async function writeFiles(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), content);
  }
}

const config = '{ "backends": { "a": "memory:" } }';
const modules = {
  json: config,
  js: `globalThis.ran = "js"; module.exports = ${config};`,
  mjs: `globalThis.ran = "mjs"; export default ${config};`,
};

interface Outcome {
  /** Codes and messages of the warnings, in their order. */
  readonly received: readonly (readonly [code: string, message: string])[];
  readonly refused?: string | undefined;
  /** The code that the configuration ran. */
  readonly ran?: string | undefined;
}

interface Circumstances {
  /** The code that the program runs before. */
  readonly first?: string;
  readonly where?: string | undefined;
  readonly uid?: number;
}

/** `createLocks()` of a program that runs in a folder. */
async function runIn(
  folder: string,
  env: Readonly<Record<string, string>> = {},
  { first = "", where, ...user }: Circumstances = {},
): Promise<Outcome> {
  const core = pathToFileURL(createRequire(import.meta.url).resolve("@dlock/core")).href;
  const program = `
    import { createLocks } from ${JSON.stringify(core)};
    const received = [];
    const on = { warning: ({ code, message }) => received.push([code, message]) };
    let refused;
    ${first}
    await createLocks(${JSON.stringify(where)}, { on }).then((locks) => locks.close(), (error) => (refused = error.message));
    console.log(JSON.stringify({ received, refused, ran: globalThis.ran }));`;
  const { DLOCK_URL: _, DLOCK_CONFIG: __, ...inherited } = process.env;
  const options = { cwd: join(root, folder), env: { ...inherited, ...env }, ...user };
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], options);
  return JSON.parse(stdout) as Outcome;
}

test.each(Object.entries(modules))(
  "a .%s file beside the nearest package.json is taken, and named",
  async (kind, content) => {
    await writeFiles({ "app/package.json": "{}", [`app/dlock.config.${kind}`]: content, "app/src/deep/x.js": "" });
    for (const folder of ["app", "app/src/deep"]) {
      const { received, refused, ran } = await runIn(folder);
      expect(refused).toBeUndefined();
      expect(received).toEqual([
        ["CONFIG_FOUND", expect.stringContaining(join(root, `app/dlock.config.${kind}`)) as string],
      ]);
      expect(ran).toBe(kind === "json" ? undefined : kind);
    }
  },
);

test("dlock.config.mts is found only if no folder has a file with another name", async () => {
  await writeFiles({ "package.json": "{}", "app/dlock.config.mts": modules.mjs });
  const found = async () => (await runIn("app")).received[0]?.[1];
  expect(await found()).toContain(join("app", "dlock.config.mts"));
  for (const file of ["dlock.config.json", "app/dlock.config.json"]) {
    await writeFiles({ [file]: config });
    expect(await found()).toContain(join(root, file));
  }
});

test.for(["js", "ts"])("the error for a .%s module in a CommonJS project names a file that loads", async (kind) => {
  for (const content of [modules.mjs, `import "node:fs"; ${modules.mjs}`]) {
    await writeFiles({ "package.json": '{ "type": "commonjs" }', [`dlock.config.${kind}`]: content });
    expect((await runIn(".")).refused).toContain(`the name dlock.config.m${kind}`);
  }
  await rename(join(root, `dlock.config.${kind}`), join(root, `dlock.config.m${kind}`));
  expect(await runIn(".")).toEqual({ received: [["CONFIG_FOUND", expect.any(String)]], ran: "mjs" });
});

test("a file below the package.json, nearer to the program, comes first", async () => {
  await writeFiles({
    "app/package.json": "{}",
    "app/dlock.config.json": "no JSON",
    "app/job/dlock.config.json": config,
  });
  expect(await runIn("app/job")).toMatchObject({
    received: [["CONFIG_FOUND", expect.stringContaining(join("app/job/"))]],
  });
});

// Windows has no POSIX permissions, so dlock loads no file above the project there.
test.skipIf(process.platform === "win32").each(Object.entries(modules))(
  "a .%s file above the nearest package.json is used if no other user could have put it there, and named with the fix",
  async (kind, content) => {
    // A workspace: the package has a package.json of its own, the configuration lies in the root.
    const file = `dlock.config.${kind}`;
    await writeFiles({
      "package.json": "{}",
      [file]: content,
      "packages/x/package.json": "{}",
      "packages/x/src/x.js": "",
    });
    for (const folder of ["packages/x", "packages/x/src"]) {
      const { received, refused, ran } = await runIn(folder);
      expect(refused).toBeUndefined();
      expect(ran).toBe(kind === "json" ? undefined : kind);
      expect(received).toEqual([["CONFIG_FOUND", expect.any(String)]]);
      expect(received[0]?.[1]).toContain(
        `root ${join(root, "packages/x")}. Set DLOCK_CONFIG=${join(root, file)} to use`,
      );
      expect(await runIn(folder, { DLOCK_CONFIG: join(root, file) })).toMatchObject({ received: [] });
    }
  },
);

/** Ways in which somebody else could have put code there, or still could. */
const unsafe: Readonly<Record<string, () => Promise<string>>> = {
  "a file that others may write": () => changed("dlock.config.mjs", (path) => chmod(path, 0o666)),
  "a file that the group may write": () => changed("dlock.config.mjs", (path) => chmod(path, 0o664)),
  "a folder that everybody shares": () => changed("", (path) => chmod(path, 0o1777)),
  "a folder on the way that others may write": () => changed("packages", (path) => chmod(path, 0o777)),
  "a link": async () => {
    await writeFiles({ "elsewhere.mjs": modules.mjs });
    await rm(join(root, "dlock.config.mjs"));
    await symlink("elsewhere.mjs", join(root, "dlock.config.mjs"));
    return join(root, "dlock.config.mjs");
  },
  ...(process.getuid?.() === 0 && {
    "a file of somebody else": () => changed("dlock.config.mjs", (path) => chown(path, 65_534, 65_534)),
    "a folder of somebody else": () => changed("packages", (path) => chown(path, 65_534, 65_534)),
  }),
};

const curedByChmod = /may write$/;

async function changed(name: string, change: (path: string) => Promise<void>): Promise<string> {
  await change(join(root, name));
  return join(root, name);
}

// Windows has no POSIX permissions, so dlock loads no file above the project there.
test.skipIf(process.platform === "win32").each(Object.entries(unsafe))(
  "%s: what is above the nearest package.json is not run, but named with the remedy",
  async (what, makeUntrusted) => {
    await writeFiles({ "dlock.config.mjs": modules.mjs, "packages/x/package.json": "{}" });
    const path = await makeUntrusted();
    const { received, refused, ran } = await runIn("packages/x");
    expect(ran).toBeUndefined();
    expect(received).toEqual([]);
    expect(refused).toMatch(/^DLOCK_URL is not set; expected a URL/);
    const cure = curedByChmod.test(what) ? ` Prevent that with \`chmod go-w ${path}\`.` : "";
    expect(refused).toContain(`other users can modify ${path}.${cure} Set`);
    expect(refused).toContain(`DLOCK_CONFIG=${join(root, "dlock.config.mjs")}`);
  },
);

// Windows has no POSIX permissions.
test.skipIf(process.platform === "win32")(
  "the advised chmod cures a workspace that was made with umask 002",
  async () => {
    const member = "packages/it's $(one) member";
    await writeFiles({ "dlock.config.mjs": modules.mjs, [`${member}/package.json`]: "{}" });
    spawnSync("chmod", ["-R", "g+w", root]);
    const { refused = "" } = await runIn(member);
    const [, command = "false"] = /`(chmod go-w .*)`/.exec(refused) ?? [];
    await promisify(execFile)("sh", ["-c", command]);
    expect(await runIn(member)).toEqual({ received: [["CONFIG_FOUND", expect.any(String)]], ran: "mjs" });
  },
);

// Windows has no POSIX permissions.
test.skipIf(process.platform === "win32")("chmod is not advised for the user's file in a shared folder", async () => {
  await writeFiles({ "dlock.config.mjs": modules.mjs, "app/package.json": "{}" });
  await chmod(join(root, "dlock.config.mjs"), 0o664);
  await chmod(root, 0o1777);
  expect((await runIn("app")).refused).toContain(`other users can modify ${root}. Set`);
});

test("a system without POSIX permissions skips a file above the project, and does not blame other users", async () => {
  await writeFiles({ "dlock.config.mjs": modules.mjs, "app/package.json": "{}" });
  const { refused, ran } = await runIn("app", {}, { first: "delete process.geteuid;" });
  expect(ran).toBeUndefined();
  const why = "and dlock cannot check on this system who may modify it. Set DLOCK_CONFIG=";
  expect(refused).toContain(why);
});

// Windows has no POSIX permissions, so dlock loads no file above the project there.
test.skipIf(process.platform === "win32")(
  "two files in one folder are an error, unless another user may have put them there",
  async () => {
    await writeFiles({ "dlock.config.json": config, "dlock.config.mjs": modules.mjs, "app/package.json": "{}" });
    for (const folder of ["", "app"]) {
      expect((await runIn(folder)).refused).toMatch(
        /dlock\.config\.json and dlock\.config\.mjs.*Keep only one of them/,
      );
    }
    await chmod(root, 0o777);
    expect((await runIn("app")).refused).toContain("other users can modify");
  },
);

// Windows has no POSIX permissions, so dlock loads no file above the project there.
test.skipIf(process.platform === "win32")(
  "without a package.json, the search stops at the working directory",
  async () => {
    await writeFiles({ "dlock.config.json": config, "deep/x.js": "" });
    expect((await runIn("")).received).toMatchObject([["CONFIG_FOUND", expect.not.stringContaining("above")]]);
    expect((await runIn("deep")).received).toMatchObject([["CONFIG_FOUND", expect.stringContaining("above")]]);
  },
);

test("a missing configuration is reported without a guess, and an explicit one skips the search", async () => {
  await writeFiles({ "app/package.json": "{}" });
  const { received, refused } = await runIn("app");
  expect(received).toEqual([]);
  expect(refused).toMatch(/^DLOCK_URL is not set; expected a URL such as redis:/);
  expect(refused).not.toContain("DLOCK_CONFIG=");
  await writeFiles({ "app/dlock.config.json": "no JSON" });
  expect(await runIn("app", { DLOCK_URL: "memory:" })).toEqual({ received: [] });
});

// On Windows, a symbolic link needs a privilege.
test.skipIf(process.platform === "win32")("a symlinked working directory is searched at its target", async () => {
  await writeFiles({ "real/package.json": "{}", "real/dlock.config.json": config, "other/package.json": "{}" });
  await symlink(join(root, "real"), join(root, "other/link"));
  expect((await runIn("other/link")).received).toMatchObject([
    ["CONFIG_FOUND", expect.stringContaining(join(root, "real")) as string],
  ]);
});

// On Windows, a symbolic link needs a privilege.
test.skipIf(process.platform === "win32")(
  "a nearer file that is a broken link is rejected instead of falling back to a parent",
  async () => {
    await writeFiles({ "package.json": "{}", "dlock.config.json": config, "app/x.js": "", "job/x.js": "" });
    await symlink(join(root, "missing.json"), join(root, "app/dlock.config.json"));
    await symlink("dlock.config.json", join(root, "job/dlock.config.json"));
    for (const folder of ["app", "job"]) {
      const { refused } = await runIn(folder);
      expect(refused).toMatch(
        /configuration file: "dlock\.config\.json" is not accepted; expected a file that can be read/,
      );
    }
  },
);

// On Windows, a symbolic link needs a privilege.
test.skipIf(process.platform === "win32")("a package.json that is a broken link still ends the search", async () => {
  await writeFiles({ "package.json": "{}", "dlock.config.json": config, "app/x.js": "" });
  await symlink(join(root, "missing.json"), join(root, "app/package.json"));
  expect((await runIn("app")).received).toMatchObject([["CONFIG_FOUND", expect.stringContaining("above")]]);
});

/** Only root can run a program as somebody else, who also has to reach Node and this package: home folders are often closed. */
const canRunAsNobody =
  process.getuid?.() === 0 &&
  spawnSync(process.execPath, ["--input-type=module", "-e", 'import "@dlock/core"'], {
    uid: 65_534,
    cwd: import.meta.dirname,
  }).status === 0;

test.runIf(canRunAsNobody)("an unreadable folder does not fall back to a file further up", async () => {
  await writeFiles({ "package.json": "{}", "dlock.config.json": config, "closed/app/dlock.config.json": config });
  await chmod(root, 0o755);
  await chmod(join(root, "closed"), 0o700);
  const { refused } = await runIn("closed/app", {}, { uid: 65_534 });
  expect(refused).toMatch(/^configuration file: .*expected a folder that can be searched: EACCES/);
});

// Windows cannot delete the working directory of a process.
describe.skipIf(process.platform === "win32")("in a working directory that was deleted", () => {
  const gone = {
    first: `
    const folder = process.cwd();
    // Node remembers it up to here.
    process.chdir(folder);
    (await import("node:fs")).rmSync(folder, { recursive: true });`,
  };
  beforeEach(() => writeFiles({ "package.json": "{}", "dlock.config.json": config, "app/x.js": "" }));

  test("a search and a relative path are rejected with advice", async () => {
    for (const where of [undefined, "./dlock.config.json"]) {
      await writeFiles({ "app/x.js": "" });
      const { refused } = await runIn("app", {}, { ...gone, where });
      expect(refused).toMatch(/^The working directory has been deleted.* absolute path/);
    }
  });

  test("a URL and an absolute file path work, and a mistake in the file is reported", async () => {
    await writeFiles({ "wrong.json": "{}" });
    for (const where of ["memory:", join(root, "dlock.config.json")]) {
      await writeFiles({ "app/x.js": "" });
      expect(await runIn("app", {}, { ...gone, where })).toEqual({ received: [] });
    }
    await writeFiles({ "app/x.js": "" });
    expect((await runIn("app", {}, { ...gone, where: join(root, "wrong.json") })).refused).toContain("wrong.json: ");
  });
});
