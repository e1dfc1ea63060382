import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { start } from "../own-server.js";

const build = fileURLToPath(new URL("../../dist/cjs/index.js", import.meta.url));

// As in Jest: the code under test has a `process` of its own, where fake timers replace `nextTick`.
const program = `
const Module = require("node:module");
const own = Object.create(process);
const load = Module._load;
Module._load = (name, ...rest) => (name === "node:process" ? own : load(name, ...rest));
const { redisProvider } = require(${JSON.stringify(build)});
const { createLocks } = require("@dlock/core");
void (async () => {
  const provider = redisProvider({ url: process.argv[1] });
  const locks = await createLocks(provider, { backendTimeout: 2000 });
  await locks.withLock("a", () => {});
  own.nextTick = () => {};
  const both = await Promise.all([locks.acquire("a"), locks.acquire("b"), locks.acquire("c")]);
  console.log(both.length, "held");
  process.exit();
})();`;

test.each(["ioredis", "node-redis"])("several requests at once are sent under fake timers, with %s", async (driver) => {
  const redis = await start();
  const args = ["-e", program, `${redis.url}?driver=${driver}`];
  const cwd = fileURLToPath(new URL("../..", import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd, timeout: 60_000 });
  expect(stdout).toBe("3 held\n");
});
