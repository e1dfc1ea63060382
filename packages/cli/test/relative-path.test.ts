import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folder, program } from "./dlock.js";

const relative = "sqlite:./locks.db";

/** Creates a project with a configuration file and the subfolder `src`, and a folder beside that project. */
function setUp(config: object = { url: relative }) {
  const root = realpathSync.native(folder());
  const [project, beside] = [join(root, "app"), join(root, "app-data")];
  const [src, file] = [join(project, "src"), join(project, "dlock.config.json")];
  for (const path of [src, beside]) mkdirSync(path, { recursive: true });
  writeFileSync(join(project, "package.json"), "{}");
  writeFileSync(file, JSON.stringify(config));
  return { project, src, beside, file };
}

function run(cwd: string, args: readonly string[], variables = {}) {
  const env = { ...process.env, DLOCK_URL: "", DLOCK_CONFIG: "", ...variables };
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], { cwd, env, encoding: "utf8" });
  return { status, output: stdout + stderr };
}

function refusal(status: number, cwd: string, project: string) {
  const paths = `${join(cwd, "locks.db")} in this working directory, but ${join(project, "locks.db")} beside`;
  return { status, output: expect.stringContaining(paths) };
}

test("in a subfolder, a relative path is refused with both files, and none is created", () => {
  const { project, src } = setUp();
  expect(run(src, ["list"])).toEqual(refusal(125, src, project));
  expect(run(src, ["doctor"])).toEqual(refusal(1, src, project));
  expect(readdirSync(src)).toEqual([]);
});

test("a variable that the file expands counts as part of it, also in a named backend and in another folder", () => {
  const { project, beside, file } = setUp({ backends: { main: "${LOCKS_URL}" } });
  const variables = { LOCKS_URL: "sqlite:locks.db", DLOCK_CONFIG: file };
  expect(run(beside, ["list"], variables)).toEqual(refusal(125, beside, project));
});

// On Windows, a link to a file needs a privilege.
test.skipIf(process.platform === "win32")("a link to the file does not give another folder its own locks", () => {
  const { project, beside, file } = setUp();
  symlinkSync(file, join(beside, "dlock.config.json"));
  expect(run(beside, ["list"])).toEqual(refusal(125, beside, project));
});

test("a path that names one file, or that is in no configuration file, is accepted", () => {
  const { project, src, beside } = setUp();
  symlinkSync(project, join(beside, "link"), "junction");
  const absolute = setUp({ url: `sqlite:${join(beside, "absolute.db")}` });
  const inParent = setUp({ url: "sqlite:../locks.db" });
  const results = [
    run(project, ["list", "--config", join(beside, "link", "dlock.config.json")]),
    run(src, ["list", "--url", relative]),
    run(src, ["list"], { DLOCK_URL: relative }),
    run(absolute.src, ["list"]),
    run(inParent.beside, ["list", "--config", inParent.file]),
  ];
  expect(results.filter(({ status }) => status !== 0)).toEqual([]);
});
