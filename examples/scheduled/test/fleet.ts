import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { createLocks } from "@dlock/core";
import type { TestContext } from "vitest";

/** Creates a backend for one test, and a function that starts instances on it. Both are cleaned up after the test. */
export async function fleet({ onTestFinished }: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "dlock-scheduled-"));
  const url = `sqlite:${join(folder, "locks.db")}`;
  const locks = await createLocks(url, { connect: true });
  onTestFinished(() => locks.close().finally(() => rmSync(folder, { recursive: true, force: true })));

  /** Resolves when the instance has printed its first line. */
  async function start(program: string) {
    const path = fileURLToPath(new URL(program, import.meta.url));
    const child = spawn(process.execPath, [path], { env: { ...process.env, DLOCK_URL: url } });
    onTestFinished(() => void child.kill("SIGKILL"));
    let errors = "";
    child.stderr.on("data", (chunk) => (errors += chunk));
    const closed = once(child, "close");
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    const line = async () => ((await lines.next()).value as string | undefined) ?? `ended: ${errors}`;
    await line();
    return { child, line, errors: () => closed.then(() => errors) };
  }
  return { locks, start };
}
