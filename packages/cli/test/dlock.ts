import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { removeSqliteFolder, until } from "@dlock/testbed/kit";
import { onTestFinished } from "vitest";

export const program = fileURLToPath(new URL("../dist/dlock.js", import.meta.url));

/** Starts dlock without a terminal, even if the test runner has one. Kills it when the test finishes. */
export function start(url: string, ...args: string[]) {
  const env = { ...process.env, DLOCK_URL: url };
  const child = spawn(process.execPath, [program, ...args], { env, detached: true });
  const output = { stdout: "", stderr: "" };
  child.stdout.on("data", (text) => (output.stdout += text));
  child.stderr.on("data", (text) => (output.stderr += text));
  onTestFinished(() => void child.kill("SIGKILL"));
  return {
    child,
    output,
    ended: once(child, "close").then(([status, signal]) => ({ status: status ?? signal, ...output })),
    printed: (text: string) => until(() => output.stdout.includes(text)),
  };
}

export const dlock = (url: string, ...args: string[]) => start(url, ...args).ended;

export function folder(): string {
  const path = mkdtempSync(join(tmpdir(), "dlock-cli-"));
  onTestFinished(() => removeSqliteFolder(path));
  return path;
}

export const sqlite = () => `sqlite:${folder()}/locks.db`;

/** Stops the server when the test finishes. */
export async function stopAfterTest<Server extends { readonly stop: () => Promise<unknown> }>(
  opening: Promise<Server>,
) {
  const server = await opening;
  onTestFinished(async () => void (await server.stop()));
  return server;
}

/** Returns a script that reads PIDs from a file, and prints those that are still alive. */
export const printLivePids = (file: string) =>
  `for pid in $(cat ${file}); do case $(ps -o stat= -p $pid) in ""|Z*) ;; *) echo alive $pid;; esac; done`;

/**
 * Returns a script that ignores SIGTERM, and starts children that do too: in its own group, in another group and in
 * another session. It writes all their PIDs to a file.
 */
export const ignoringSigterm = (file: string) => `trap "" TERM; echo $$ > ${file}
  (sleep 300 & echo $! >> ${file})
  (perl -e 'setpgrp; exec "sleep", 300' & echo $! >> ${file})
  perl -MPOSIX -e 'setsid; exec "sleep", 300' & echo $! >> ${file}
  echo began; wait`;
