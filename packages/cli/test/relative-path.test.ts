import { execFile } from "node:child_process";
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { folder, program } from "./dlock.js";

const relative = "sqlite:./locks.db";

/** Creates a project with a configuration file and the subfolder `src`, and a folder beside that project. */
function setUp(config: object = { url: relative }) {
  const root = realpathSync(folder());
  const [project, beside] = [join(root, "app"), join(root, "app-data")];
  const [src, file] = [join(project, "src"), join(project, "dlock.config.json")];
  for (const path of [src, beside]) mkdirSync(path, { recursive: true });
  writeFileSync(join(project, "package.json"), "{}");
  writeFileSync(file, JSON.stringify(config));
  return { project, src, beside, file };
}

async function output(cwd: string, args: readonly string[], variables = {}): Promise<string> {
  const env = { ...process.env, DLOCK_URL: "", DLOCK_CONFIG: "", ...variables };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [program, ...args], { cwd, env });
  return stdout + stderr;
}

const warning = "is relative to the working directory";
const succeed = ["--", process.execPath, "--version"];

async function expectFileNamedInSubfolder(args: string[]): Promise<void> {
  const { src } = setUp();
  expect(await output(src, args)).toContain(`${warning}, so this process uses ${join(src, "locks.db")}.`);
}

test("in a subfolder, dlock doctor names the SQLite file that a relative path opens", () =>
  expectFileNamedInSubfolder(["doctor"]));

// On Windows, `dlock run` and `dlock once` refuse to run.
test.skipIf(process.platform === "win32").for([
  ["run", "k", ...succeed],
  ["once", "k", "--every", "1h", ...succeed],
])("in a subfolder, dlock %s names the SQLite file that a relative path opens", (args) =>
  expectFileNamedInSubfolder(args),
);

test("a variable that the file expands counts as part of it, also in a named backend behind a link", async () => {
  const { project, src, beside } = setUp({ backends: { main: "${LOCKS_URL}" } });
  symlinkSync(project, join(beside, "link"), "junction");
  const DLOCK_CONFIG = join(beside, "link", "dlock.config.json");
  expect(await output(src, ["list"], { LOCKS_URL: "sqlite:locks.db", DLOCK_CONFIG })).toContain(warning);
});

test("a path that does not depend on where a process of the project starts gets no warning", async () => {
  const { project, src, beside, file } = setUp();
  const absolute = setUp({ url: `sqlite:${join(beside, "absolute.db")}` });
  const outputs = await Promise.all([
    output(project, ["list"]),
    output(beside, ["list", "--config", file]),
    output(src, ["list", "--url", relative]),
    output(src, ["list"], { DLOCK_URL: relative }),
    output(absolute.src, ["list"]),
  ]);
  expect(outputs.join("")).not.toContain(warning);
});
