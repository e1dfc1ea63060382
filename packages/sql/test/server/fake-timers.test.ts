import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { openServers } from "../helpers/server.js";

// As in Jest: the code under test has a `process` of its own, where fake timers replace `nextTick`.
const program = `
const Module = require("node:module");
const own = Object.create(process);
const load = Module._load;
Module._load = (name, ...rest) => (name === "node:process" ? own : load(name, ...rest));
const { sqlProvider } = require("./dist/cjs/index.js");
const { createLocks } = require("@dlock/core");
void (async () => {
  const locks = await createLocks(sqlProvider({ url: process.argv[1] }, { strategy: process.argv[2] }), { backendTimeout: 5000, waitTimeout: 10000 });
  await locks.withLock("a", () => {});
  own.nextTick = () => {};
  // The first call may still see a tick that was scheduled earlier.
  await locks.withLock("a", () => {});
  await locks.withLock("a", () => console.log("held"));
  process.exit();
})();`;
const cwd = fileURLToPath(new URL("../..", import.meta.url));

describe.each(await openServers("postgres"))("on $name", ({ database }) => {
  test.each(["version", "advisory"])("statements of %s are sent under fake timers", async (strategy) => {
    const args = ["-e", program, database.url, strategy];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd, timeout: 60_000 });
    expect(stdout).toBe("held\n");
  });
});
