import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { symlinkSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { onTestFinished, type TestContext } from "vitest";
import { folder, program } from "./dlock.js";

/** Each command succeeds if this user can run the tool on this machine. */
const probes = {
  flock: "flock --version",
  make: "make --version",
  perl: "perl -v",
  terminal: "script -qec true /dev/null",
  unshare: "unshare --map-root-user --pid --fork --mount-proc true",
};

export type Tool = keyof typeof probes;

export function skipWithout({ skip }: TestContext, tools: readonly Tool[]): void {
  for (const tool of tools) {
    skip(spawnSync("sh", ["-c", probes[tool]]).status !== 0, `this user cannot run: ${probes[tool]}`);
  }
}

/** `await FILE` waits up to 20 seconds for a file. It is a program, so that commands under a lock can call it too. */
const awaitProgram = `#!/bin/sh
for _ in $(seq 400); do [ -e "$1" ] && exit; sleep 0.05; done
echo "$1 did not appear"; exit 1`;

/**
 * Runs a bash script in its own directory and session, with a SQLite file as `DLOCK_URL`. `$DLOCK` runs dlock, and
 * `<>keyboard` is an input that never ends. Resolves with stdout and stderr once all processes have closed them.
 */
export async function shell(script: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
  const cwd = folder();
  symlinkSync(program, `${cwd}/dlock.js`);
  for (const [name, text] of Object.entries({ ...files, await: awaitProgram })) {
    writeFileSync(`${cwd}/${name}`, text, { mode: 0o755 });
  }
  const env = {
    PATH: `${cwd}:${dirname(process.execPath)}:${process.env["PATH"]}`,
    NODE_OPTIONS: process.env["NODE_OPTIONS"],
    DLOCK_UNCAUGHT: process.env["DLOCK_UNCAUGHT"],
    NODE_NO_WARNINGS: "1",
    SHELL: "/bin/sh",
    DLOCK: "node dlock.js",
    DLOCK_URL: `sqlite:${cwd}/locks.db`,
  };
  const child = spawn("bash", ["-c", `exec 2>&1; mkfifo keyboard\n${script}`], {
    cwd,
    env,
    detached: true,
    stdio: ["ignore", "pipe"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  let output = "";
  child.stdout?.on("data", (text) => (output += text));
  await once(child, "close");
  return output.replaceAll("\r", "").trim();
}
