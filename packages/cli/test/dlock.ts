import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { until } from "@dlock/testbed/kit";
import { onTestFinished } from "vitest";

export const program = fileURLToPath(new URL("../dist/dlock.js", import.meta.url));

/** Starts dlock without a terminal, also when the tests have one. It is killed when the test is over. */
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
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

export const sqlite = () => `sqlite:${folder()}/locks.db`;

/** Stops the server when the test is over. */
export async function opened<Server extends { readonly stop: () => Promise<unknown> }>(opening: Promise<Server>) {
  const server = await opening;
  onTestFinished(async () => void (await server.stop()));
  return server;
}

/** A script that prints those of the pids in a file that are alive. */
export const printLivePids = (file: string) =>
  `for pid in $(cat ${file}); do case $(ps -o stat= -p $pid) in ""|Z*) ;; *) echo alive $pid;; esac; done`;

/** A script that ignores SIGTERM, with children that do too: in its group, in another group, and in another session. It writes all pids to a file. */
export const ignoringSigterm = (file: string) => `trap "" TERM; echo $$ > ${file}
  (sleep 300 & echo $! >> ${file})
  (perl -e 'setpgrp; exec "sleep", 300' & echo $! >> ${file})
  perl -MPOSIX -e 'setsid; exec "sleep", 300' & echo $! >> ${file}
  echo began; wait`;
