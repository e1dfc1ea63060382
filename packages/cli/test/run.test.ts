import { createLocks } from "@dlock/core";
import { describe, expect, test } from "vitest";
import { dlock, program, sqlite, start } from "./dlock.js";
import { shell } from "./shell.js";

const sh = (script: string) => ["--", "sh", "-c", script];

// On Windows, `dlock run` refuses to run.
describe.skipIf(process.platform === "win32")("dlock run", () => {
  test("the command gets stdin, its arguments, the key and the token, and dlock exits with its status", async () => {
    const url = sqlite();
    const script = 'echo "$DLOCK_KEY $DLOCK_FENCING_TOKEN $1"; cat; echo said >&2; exit 7';
    const running = start(url, "run", "a b", ...sh(script), "sh", "--json");
    await running.printed("\n");
    const { holders } = JSON.parse((await dlock(url, "inspect", "a b", "--json")).stdout);
    running.child.stdin.end("typed");
    const stdout = `a b ${holders[0].fencingToken} --json\ntyped`;
    expect(await running.ended).toEqual({ status: 7, stdout, stderr: "said\n" });
  });

  test.each([["run"], ["once", "--every", "1h"], ["once", "--now"]])(
    "%s refuses a key that begins with the prefix, and takes it with an empty prefix",
    async (...command) => {
      const lockWith = (prefix: string) =>
        dlock(sqlite(), ...command, "shop:k", "--prefix", prefix, "-c", "echo $DLOCK_KEY");
      const refusal = expect.stringMatching(/already begins with the prefix.*--prefix ""/);
      expect(await lockWith("shop:")).toMatchObject({ status: 125, stdout: "", stderr: refusal });
      expect(await lockWith("")).toMatchObject({ status: 0, stdout: "shop:k\n" });
    },
  );

  test.each([[["run"]], [["run", "--limit", "2"]], [["once", "--every", "1h"]]])(
    "a nested %j for the same key fails instead of waiting or skipping",
    async (command) => {
      const nested = [process.execPath, program, ...command, "k", "--json", "--", "echo", "ran"];
      const { status, stdout, stderr } = await dlock(sqlite(), "run", "k", "--", ...nested);
      expect({ status, stdout }).toEqual({ status: 125, stdout: "" });
      expect(JSON.parse(stderr)).toMatchObject({ error: { code: "LOCK_REENTRY", key: "k" } });
    },
  );

  test("if the lock is held, dlock exits with 1 or the status of -E without running the command", async () => {
    const url = sqlite();
    await using locks = await createLocks(url, { owner: "other" });
    await locks.acquire("k");
    const [refused, quiet] = await Promise.all([
      dlock(url, "run", "k", "-w", "2s", ...sh("echo ran")),
      dlock(url, "run", "k", "-n", "-E", "0", ...sh("echo ran")),
    ]);
    expect(refused).toEqual({ status: 1, stdout: "", stderr: expect.stringMatching(/^dlock: "k" was not free.*\n$/) });
    expect(quiet).toEqual({ status: 0, stdout: "", stderr: "" });
  });

  test.each([
    [0, 124],
    [7, 7],
  ])("if only the release finds the lock taken, a command's status %i becomes %i", async (own, status) => {
    const url = sqlite();
    const running = start(url, "run", "k", "--ttl", "10m", ...sh(`echo began; cat; exit ${own}`));
    await running.printed("began");
    await using rival = await createLocks(url);
    await rival.forceRelease("k", { any: true, grace: 0 });
    running.child.stdin.end();
    const stderr = expect.stringMatching(/^dlock: the lock "k" may have been lost.*already finished\n$/);
    expect(await running.ended).toMatchObject({ status, stderr });
  });

  test("a signal reaches the command, and the lock is free after it exits", async () => {
    const url = sqlite();
    const running = start(url, "run", "k", ...sh("echo began; exec sleep 300"));
    await running.printed("began");
    running.child.kill("SIGTERM");
    expect((await running.ended).status).toBe("SIGTERM");
    await using locks = await createLocks(url);
    expect(await locks.tryAcquire("k")).toBeDefined();
  });

  test("a child that outlives a failed command finishes under the lock", async () => {
    const child = `while kill -0 $$ 2>/dev/null; do sleep 0.05; done; $DLOCK inspect k`;
    expect(await shell(`$DLOCK run k -c '(${child}) & exit 3'; echo $?`)).toMatch(/^k +held by .*\n3$/);
  });

  test("a descriptor that a preloaded module closed is not inherited, even if its number was reused", async () => {
    const files = {
      "preload.cjs": 'globalThis.early = require("node:fs").openSync(__filename);',
      "config.mjs": `import { closeSync, openSync } from "node:fs"; closeSync(early); openSync("private", "w");
        export default { url: "sqlite:./locks.db" };`,
    };
    const line =
      "node -r ./preload.cjs dlock.js run k --config config.mjs -- ls -l /dev/fd/ | grep -cE 'private|preload|locks'";
    expect(await shell(`${line}; echo \${PIPESTATUS[0]}`, files)).toBe("0\n0");
  });

  test("the watcher gets the loader of Yarn's Plug'n'Play, and no other preloaded module", async () => {
    const logInWatcher = (name: string) => `if (process.argv[1].includes("watcher")) console.error("${name}");`;
    const files = { "my shop.pnp.cjs": logInWatcher("pnp"), "tracing.cjs": logInWatcher("tracing") };
    const options = `NODE_OPTIONS='--require "./my shop.pnp.cjs" -r ./tracing.cjs'`;
    expect(await shell(`${options} $DLOCK run k -- echo ran`, files)).toBe("pnp\nran");
  });

  test("an uncaught error is printed", async () => {
    const files = {
      "config.mjs": 'setTimeout(() => { throw new Error("a timer failed"); }); await new Promise(() => {});',
    };
    expect(await shell("NODE_OPTIONS= $DLOCK run k --config config.mjs -- true", files)).toContain(
      "Error: a timer failed",
    );
  });

  test("what a configuration prints before process.exit is not lost", async () => {
    const files = { "config.mjs": 'console.error("first"); console.error("SECRET is not set"); process.exit(3);' };
    expect(await shell("$DLOCK run k --config config.mjs -- true; echo $?", files)).toBe("first\nSECRET is not set\n3");
  });

  test.runIf(process.platform === "linux")("an output that cannot be written is reported", async () => {
    expect(await shell("$DLOCK inspect k > /dev/full; echo $?")).toMatch(/^dlock: ENOSPC.*\n125$/);
  });

  test.each([
    [127, /"no-such-command": command not found/, ["--", "no-such-command"]],
    [125, /write the key, then --, then the command/, ["echo", "-n"]],
    [125, /write the key, then --, then the command/, []],
    [125, /or dlock run KEY -c 'string'/, ["sh", "-c", "true"]],
    [125, /or dlock run KEY -c 'string'/, ["-c", "true", "--", "true"]],
    [125, /Write a time such as/, ["--ttl", "soon", "--", "true"]],
    [125, /a backend that other processes share/, ["--url", "memory:", "--", "true"]],
  ])("a usage error exits with %i and prints one line: %s", async (status, message, args) => {
    const ended = await dlock(sqlite(), "run", "k", ...args);
    expect(ended).toEqual({ status, stdout: "", stderr: expect.stringMatching(/^dlock: .*\n$/) });
    expect(ended.stderr).toMatch(message);
  });
});

// Windows has no sh.
test.skipIf(process.platform === "win32")(
  "an error with its own message keeps it, after the name of the configuration file",
  async () => {
    const files = { "locks.json": JSON.stringify({ backends: { a: { migrate: { from: "a", to: "memory:" } } } }) };
    expect(await shell("$DLOCK list --config locks.json", files)).toBe(
      "dlock: locks.json: backends.a contains a circular reference (a → a). Remove one of these references.",
    );
  },
);

// On Windows, `dlock once` refuses to run.
test.skipIf(process.platform === "win32")(
  "dlock once runs the command in the first process of a tick only",
  async () => {
    const url = sqlite();
    const tick = () => dlock(url, "once", "k", "--every", "1h", ...sh("echo ran; exit 3"));
    expect(await tick()).toEqual({ status: 3, stdout: "ran\n", stderr: "" });
    expect(await tick()).toEqual({ status: 1, stdout: "", stderr: expect.stringContaining("failed") });
  },
);

test.runIf(process.platform === "win32")("dlock run and dlock once refuse Windows", async () => {
  const refusal = { status: 125, stderr: expect.stringContaining("not on Windows") };
  expect(await dlock(sqlite(), "run", "k", "--", "node", "-v")).toMatchObject(refusal);
  expect(await dlock(sqlite(), "once", "k", "--every", "1h", "--", "node", "-v")).toMatchObject(refusal);
});

test("a closed pipe ends dlock with the status of SIGPIPE, and without a stack trace", async () => {
  const { child, ended } = start("memory:", "--help");
  child.stdout.destroy();
  expect(await ended).toMatchObject({ status: 141, stderr: "" });
});

test("dlock list shows matching locks, and escapes newlines and control sequences in keys", async () => {
  const url = sqlite();
  await using locks = await createLocks(url, { owner: "web:1" });
  const { fencingToken } = await locks.acquire("order:\n\u001b[2J");
  await locks.acquire("stock:1");
  const { stdout } = await dlock(url, "list", "order:*");
  expect(stdout.split("\n")).toEqual([
    expect.stringContaining(`order:\\n\\u001b[2J  held by web:1  token ${fencingToken}`),
    "",
  ]);
});

test("dlock doctor tests a lock, and reports an invalid configuration in one line", async () => {
  const [healthy, wrong] = await Promise.all([dlock(sqlite(), "doctor", "--json"), dlock("nosuch://host", "doctor")]);
  expect(healthy.status).toBe(0);
  expect(
    healthy.stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line)),
  ).toContainEqual(expect.objectContaining({ check: "rights", level: "ok" }));
  expect(wrong).toEqual({ status: 1, stdout: expect.stringMatching(/^fail +configuration .*redis:.*\n$/), stderr: "" });
});
