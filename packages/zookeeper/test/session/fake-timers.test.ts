import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { isSelected, startZooKeeper } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";

// As in Jest: the code under test has a `process` of its own, where fake timers replace `nextTick`.
const program = `
const Module = require("node:module");
const own = Object.create(process);
const load = Module._load;
Module._load = (name, ...rest) => (name === "node:process" ? own : load(name, ...rest));
const { zookeeperProvider } = require("./dist/cjs/index.js");
const { createLocks } = require("@dlock/core");
void (async () => {
  const locks = await createLocks(zookeeperProvider({ url: process.argv[1] }), { backendTimeout: 5000, waitTimeout: 10000 });
  await locks.withLock("a", () => {});
  own.nextTick = () => {};
  await locks.withLock("a", () => console.log("held"));
  process.exit();
})();`;
const cwd = fileURLToPath(new URL("../..", import.meta.url));

test.runIf(isSelected("zookeeper"))("requests are sent under fake timers", async () => {
  const zookeeper = await startZooKeeper();
  onTestFinished(() => zookeeper.stop());
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", program, `${zookeeper.url}/locks`], {
    cwd,
    timeout: 60_000,
  });
  expect(stdout).toBe("held\n");
});
