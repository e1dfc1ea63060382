import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";

/** A resource that must not outlive this process. */
export type Leftover =
  | { readonly kind: "process"; readonly pid: number }
  | { readonly kind: "folder"; readonly path: string; readonly undo?: string | undefined }
  | { readonly kind: "container"; readonly name: string };

let watchdog: ChildProcess | undefined;
let lastRequestId = 0;

/** Removes `leftover` when this process exits, even by SIGKILL. Returns a function that cancels the removal. */
export function removeOnExit(leftover: Leftover): () => void {
  lastRequestId += 1;
  const id = lastRequestId;
  send({ id, leftover });
  return () => send({ id });
}

/** A message to the watchdog. Without `leftover` it cancels the earlier request with the same `id`. */
export interface WatchdogRequest {
  readonly id: number;
  readonly leftover?: Leftover;
}

function send(request: WatchdogRequest): void {
  watchdog ??= start();
  watchdog.stdin?.write(`${JSON.stringify(request)}\n`);
}

// The watchdog cleans up when its stdin closes, which happens no matter how this process dies. It is detached so that
// signals sent to this process group do not reach it.
function start(): ChildProcess {
  const program = fileURLToPath(new URL("watchdog-program.js", import.meta.url));
  const child = spawn(process.execPath, [program], { cwd: "/", detached: true, stdio: ["pipe", "ignore", "ignore"] });
  child.unref();
  const input = child.stdin as typeof child.stdin & { unref(): void };
  input.unref();
  input.on("error", () => {});
  return child;
}
