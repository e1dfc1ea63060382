import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";

const here = fileURLToPath(new URL("../..", import.meta.url));
const program = `
import { createLocks } from "@dlock/core";
for (const url of ["redis://h", "postgres://h/d", "mysql://h/d", "sqlite:locks.db", "zookeeper://h/app"])
  await createLocks(url).catch(({ message }) => console.log(message));`;

test("without its adapter, a URL is refused with the entry point that a bundle needs", async () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "dlock-adapters-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const part of ["dist", "package.json"]) {
    cpSync(join(here, part), join(folder, "node_modules", "@dlock", "core", part), { recursive: true });
  }
  writeFileSync(join(folder, "main.mjs"), program);
  // Launchers of packages put folders there that an application does not have.
  const env = { ...process.env, NODE_PATH: "" };
  const { stdout } = await promisify(execFile)(process.execPath, ["main.mjs"], { cwd: folder, env });
  const advice = [...stdout.matchAll(/createLocks\((.*)\), imported from (.*)\.$/gm)].map(([, ...parts]) => parts);
  expect(advice).toEqual([
    ["redisProvider({ url })", "@dlock/redis/ioredis"],
    ["sqlProvider({ url })", "@dlock/sql/postgres"],
    ["sqlProvider({ url })", "@dlock/sql/mysql"],
    ["sqlProvider({ filename })", "@dlock/sql/sqlite"],
    ["zookeeperProvider({ url })", "@dlock/zookeeper"],
  ]);
  for (const [, entryPoint = ""] of advice) createRequire(import.meta.url).resolve(entryPoint);
});
