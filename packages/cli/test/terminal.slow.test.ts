import { spawn } from "node:child_process";
import { once as onceEmitted } from "node:events";
import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { dlock, program, sqlite } from "./dlock.js";
import { shell, skipWithout } from "./shell.js";

beforeEach((context) => skipWithout(context, ["terminal"]));

function onTerminal(url: string, args: string) {
  const env = { ...process.env, DLOCK_URL: url, NODE_NO_WARNINGS: "1" };
  const child = spawn("script", ["-qefc", `"${process.execPath}" "${program}" ${args}`, "/dev/null"], { env });
  onTestFinished(() => void child.kill("SIGKILL"));
  let screen = "";
  child.stdout.on("data", (text) => (screen += String(text).replaceAll("\r", "")));
  return {
    shows: (text: string | RegExp) => expect.poll(() => screen).toMatch(text),
    type: (line: string) => child.stdin.write(`${line}\n`),
    ended: onceEmitted(child, "close").then(([status]) => ({ status, screen })),
  };
}

test("list is sorted and aligned, but only on a terminal", async () => {
  const url = sqlite();
  await using locks = await createLocks(url);
  for (const key of ["order:10", "a", "order:9"]) await locks.acquire(key, { owner: key });
  expect((await onTerminal(url, "list").ended).screen.match(/^.*token/gm)).toEqual([
    "a         held by a         token",
    "order:9   held by order:9   token",
    "order:10  held by order:10  token",
  ]);
  expect((await dlock(url, "list")).stdout).toMatch(/^a {2}held by a {2}token \d+ {2}for \w+ {2}expires in \w+$/m);
});

test.each([
  ["list", "No locks are in use.\n"],
  ["list --prefix shop: --older-than 5m", 'No locks that match "shop:*" have been held for 5m or longer.\n'],
  ["list --json", ""],
  ["list | cat", ""],
])("without locks, %s prints %j", async (args, screen) => {
  expect(await onTerminal(sqlite(), args).ended).toEqual({ status: 0, screen });
});

test("release waits for the lease that remains after the prompt, and says that the holder has stopped", async () => {
  const url = sqlite();
  await using locks = await createLocks(url, { owner: "web:1" });
  const lock = await locks.acquire("k", { ttl: 230_000, autoRenew: false });
  const release = onTerminal(url, "release k --any");
  await release.shows(/at most half its ttl, and this command waits up to 3m[^]*\[y\/N\]/);
  await lock.extend(350_000);
  release.type("y");
  await release.shows("Waiting up to 5m for web:1");
  await expect.poll(() => lock.extend().catch((error) => error.code)).toBe("LOCK_LOST");
  await lock.release();
  expect(await release.ended).toEqual({ status: 0, screen: expect.stringContaining("web:1 has certainly stopped") });
});

test.each([
  ["", "10m"],
  ["--grace 30s", "30s"],
  ["--yes", "30s"],
  ["--json", "30s"],
])("with a lease of an hour, release %s has a grace of %s", async (args, grace) => {
  const url = sqlite();
  await using locks = await createLocks(url);
  await locks.acquire("k", { ttl: 3_600_000 });
  await onTerminal(url, `release k --any ${args}`).shows(`waits up to ${grace}.`);
});

test("release says when it is declined or not certain, and suggests a rerun only for a job", async () => {
  const url = sqlite();
  await using locks = await createLocks(url, { owner: "web:1" });
  await locks.acquire("k", { ttl: 600_000 });
  const declined = onTerminal(url, "release k --any");
  declined.type("n");
  expect(await declined.ended).toEqual({ status: 1, screen: expect.not.stringContaining("job") });
  await declined.shows("Nothing was released.");
  await onTerminal(url, "release k --any --grace 0 --yes").shows("It is not certain that web:1 has stopped");

  await once(locks, "report", { every: 86_400_000 }, () => {});
  const job = onTerminal(url, "release report --any");
  job.type("y");
  await job.shows(/This job has finished[^]*Waiting up to 30s/);
});

test.each([
  ["$DLOCK run k -- true", false],
  ["$DLOCK once k --every 1m -- true", false],
  ['script -qec "$DLOCK run k -- true" /dev/null <>keyboard', true],
  ["$DLOCK list", true],
  ["$DLOCK doctor", true],
])("%s warns that DLOCK_URL drops a backendTimeout: %s", async (command, warns) => {
  const files = { "dlock.config.json": '{ "url": "memory:", "defaults": { "backendTimeout": "1m" } }' };
  const output = await shell(`unset NODE_NO_WARNINGS; ${command} && echo succeeded`, files);
  expect(output).toContain("succeeded");
  expect(output.includes("Unset DLOCK_URL"), output).toBe(warns);
});
