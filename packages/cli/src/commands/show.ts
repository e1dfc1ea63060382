import type { LockStatus } from "@dlock/core";
import { exitStatus } from "../terminal/exit-status.js";
import { print, toJson } from "../terminal/output.js";
import { statusLines } from "../terminal/status-lines.js";
import { type BackendOptions, withLocks } from "./backend-options.js";

/** Prints each held or awaited lock as soon as the backend returns it. Resolves with the exit status. */
export function list(pattern: string, options: BackendOptions): Promise<number> {
  return withLocks(options, async (locks) => {
    for await (const status of locks.list(pattern)) await show(status, options);
    return exitStatus.ok;
  });
}

/** Prints the holders and waiters of one lock. Resolves with the exit status. */
export function inspect(key: string, options: BackendOptions): Promise<number> {
  return withLocks(options, async (locks) => {
    await show(await locks.inspect(key), options);
    return exitStatus.ok;
  });
}

function show(status: LockStatus, { json }: BackendOptions): Promise<void> {
  return print(json ? toJson(status) : statusLines(status).join("\n"));
}
