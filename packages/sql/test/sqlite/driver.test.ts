import { execFile } from "node:child_process";
import { copyFileSync, cpSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { directory } from "../helpers/store.js";

const here = fileURLToPath(new URL("../..", import.meta.url));
const libsql = dirname(createRequire(import.meta.url).resolve("libsql"));

/** An application's folder with @dlock/sql in it; where the drivers are is up to the test. */
function application(...nodeOptions: string[]): {
  readonly folder: string;
  readonly run: (driver?: string, cwd?: string) => Promise<string>;
} {
  const folder = realpathSync(directory());
  const sql = join(folder, "node_modules", "@dlock", "sql");
  mkdirSync(join(folder, "node_modules", "@dlock"), { recursive: true });
  cpSync(join(here, "dist"), join(sql, "dist"), { recursive: true });
  copyFileSync(join(here, "package.json"), join(sql, "package.json"));
  mkdirSync(join(sql, "node_modules", "@dlock"), { recursive: true });
  for (const name of ["knex", "@dlock/core"]) {
    symlinkSync(realpathSync(join(here, "node_modules", name)), join(sql, "node_modules", name), "junction");
  }
  copyFileSync(join(here, "test", "child", "with-driver.mjs"), join(folder, "main.mjs"));
  const run = async (driver?: string, cwd: string = folder): Promise<string> => {
    const args = [join(folder, "main.mjs"), join(folder, "locks.db"), ...(driver === undefined ? [] : [driver])];
    // Package launchers add directories to this variable that a real application would not have.
    const env = { ...process.env, NODE_PATH: "" };
    return (await promisify(execFile)(process.execPath, [...nodeOptions, ...args], { cwd, env })).stdout.trim();
  };
  return { folder, run };
}

function install(folder: string, name: string, version: string, main: string): void {
  const path = join(folder, "node_modules", name);
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, "package.json"), JSON.stringify({ name, version }));
  writeFileSync(join(path, "index.js"), main);
}

const works = `globalThis.loaded = "by better-sqlite3"; module.exports = require(${JSON.stringify(libsql)});`;

/** Stands in for a runtime that has no `node:sqlite`. */
const withoutNodeSqlite = "--no-experimental-sqlite";

test("without a driver package, node:sqlite is used", async () => {
  const { run } = application();
  expect(await run()).toBe("works");
  expect(await run("node:sqlite")).toBe("works");
  expect(await run("better-sqlite3")).toMatch(/npm install better-sqlite3$/);
});

test("without any driver, the error gives the install command", async () => {
  const { run } = application(withoutNodeSqlite);
  expect(await run()).toBe("LOCK_CONFIG No SQLite driver found. Run: npm install libsql");
  expect(await run("node:sqlite")).toMatch(/node:sqlite is not available\. Run: npm install libsql$/);
});

test("a driver is found in the application's folder, from wherever it is started", async () => {
  const { folder, run } = application();
  symlinkSync(libsql, join(folder, "node_modules", "libsql"), "junction");
  expect(await run()).toBe("works");
  expect(await run(undefined, "/")).toBe("works");
  expect(await run("better-sqlite3")).toContain("npm install better-sqlite3");
});

test("a driver is found in the working directory", async () => {
  const { run } = application();
  const other = directory();
  mkdirSync(join(other, "node_modules"));
  symlinkSync(libsql, join(other, "node_modules", "libsql"), "junction");
  expect(await run(undefined, other)).toBe("works");
});

test("better-sqlite3 is preferred if both are installed, unless libsql is requested", async () => {
  const { folder, run } = application();
  symlinkSync(libsql, join(folder, "node_modules", "libsql"), "junction");
  install(folder, "better-sqlite3", "12.11.1", works);
  expect(await run()).toBe("works by better-sqlite3");
  expect(await run("libsql")).toBe("works");
});

test("an installed driver that fails to load is skipped, and named if there is no other", async () => {
  const { folder, run } = application(withoutNodeSqlite);
  install(
    folder,
    "better-sqlite3",
    "12.11.1",
    "module.exports = class { constructor() { throw new Error('no native part') } }",
  );
  const expectedMessage =
    /\(better-sqlite3 is installed but does not load: Error: no native part\)\. Run: npm install libsql$/;
  expect(await run()).toMatch(expectedMessage);
  symlinkSync(libsql, join(folder, "node_modules", "libsql"), "junction");
  expect(await run()).toBe("works");
});

test("a missing server driver is reported with its install command as soon as the provider is created", async () => {
  const { folder, run } = application();
  const program = `import { sqlProvider } from "@dlock/sql";
for (const url of ["postgres://db/app", "mariadb://db/app"])
  try { sqlProvider({ url }) } catch ({ code, message }) { console.log(code, message) }`;
  writeFileSync(join(folder, "main.mjs"), program);
  const sentence = (name: string, entryPoint: string) =>
    `LOCK_CONFIG The ${name} driver is not installed. Run: npm install ${name}. A bundle needs import { sqlProvider } from "@dlock/sql/${entryPoint}"`;
  expect((await run()).split("\n")).toEqual([sentence("pg", "postgres"), sentence("mysql2", "mysql")]);
});

test("the driver of a server is also found in the working directory", async () => {
  const [{ folder, run }, elsewhere] = [application(), directory()];
  const main = "module.exports = { Client: class { constructor() { console.log('theirs'); process.exit() } } };";
  install(elsewhere, "pg", "8.0.0", main);
  const program = `import { sqlProvider } from "@dlock/sql"; await sqlProvider({ url: "postgres://db/app" }).connect()`;
  writeFileSync(join(folder, "main.mjs"), program);
  expect(await run(undefined, elsewhere)).toBe("theirs");
});
