import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@dlock/testbed";
import { expect, onTestFinished } from "vitest";

export const example = join(import.meta.dirname, "..");
const page = readFileSync(join(example, "../../docs/production.md"), "utf8");
const blocks = page.matchAll(/^\*\*`(.+)`\*\*\n\n```\w+ copy\n([^]*?)^```$/gm);
/** The files on the production page, by name. */
export const printedFiles = Object.fromEntries([...blocks].map(([, name = "", code = ""]) => [name, code]));
/** A busy machine takes long to start a process. */
export const patiently = { timeout: 90_000 };

/** Starts a program, and kills it when the test finishes. */
export function startProgram(file: string, args: string[], cwd: string, env: Record<string, string> = {}) {
  const child = spawn(file, args, { cwd, env: { ...process.env, ...env } });
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await closed;
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  return {
    output: () => output,
    printed: (text: string | RegExp) => expect.poll(() => output, patiently).toMatch(text),
    async stop() {
      child.kill("SIGTERM");
      expect(await closed, output).toEqual([0, null]);
    },
  };
}

/** Copies the page's files into an empty project, replaces some of them, and runs the page's command. */
export async function startService(givenUrl?: string, replacedFiles: Record<string, string> = {}) {
  const folder = mkdtempSync(join(tmpdir(), "dlock-service-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "src"));
  symlinkSync(join(example, "node_modules"), join(folder, "node_modules"));
  const files = { "package.json": '{ "type": "module" }', ...printedFiles, ...replacedFiles };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const url = givenUrl ?? `sqlite:${join(folder, "locks.db")}`;
  const [port, metricsPort] = [String(await freePort()), String(await freePort())];
  const [, args = ""] = /^LOCKS_URL=\S+ node (.+)$/m.exec(page) ?? [];
  const env = { LOCKS_URL: url, DLOCK_URL: "", HOST: "127.0.0.1", PORT: port, METRICS_PORT: metricsPort };
  const program = startProgram(process.execPath, args.split(" "), folder, env);
  await program.printed("curl");
  const buy = (item: string) => fetch(`http://127.0.0.1:${port}/buy/${item}`, { method: "POST" });
  return { ...program, folder, url, metricsPort, buy };
}
