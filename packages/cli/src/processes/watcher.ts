import { type ChildProcessByStdio, spawn, type StdioOptions } from "node:child_process";
import { once } from "node:events";
import { existsSync, fstatSync, readdirSync } from "node:fs";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import type { Guarantees } from "@dlock/core";
import { overdueStatus, type WatchPlan } from "./watch-plan.js";

/**
 * The process that ends the command: `watcher-program.ts`. It can inherit the sockets of dlock, and never uses them. So a lock that lives by its connection
 * stays when dlock is killed, until the watcher has ended too.
 */
export class Watcher {
  /** `"overdue"`: it has ended the command, because no new plan came in time. `"died"`: it has not done its work. */
  readonly ended: Promise<"done" | "overdue" | "died">;
  readonly #process: ChildProcessByStdio<Writable, Readable, null>;

  private constructor(sockets: readonly number[]) {
    const program = fileURLToPath(new URL("watcher-program.js", import.meta.url));
    const stdio: StdioOptions = ["pipe", "pipe", "inherit", ...sockets];
    // Without an environment: NODE_OPTIONS is meant for the command.
    const child = spawn(process.execPath, [program], { detached: true, stdio, env: {} });
    this.#process = child as ChildProcessByStdio<Writable, Readable, null>;
    // `ended` tells of its death.
    this.#process.stdin.on("error", () => {});
    this.ended = once(this.#process, "exit").then(
      ([status]) => (status === 0 ? "done" : status === overdueStatus ? "overdue" : "died"),
      () => "died",
    );
  }

  /** Resolves when the watcher reads plans. Call it when the lock is held: then its connection is open. */
  static async start({ alive }: Guarantees): Promise<Watcher> {
    // Only where it is needed: a connection that dlock drops stays open at the server, and on macOS the spawn makes the sockets blocking.
    const watcher = new Watcher(alive === "connection" ? openSockets() : []);
    const first = await Promise.race([once(watcher.#process.stdout, "data"), watcher.ended]);
    if (typeof first === "string") throw new Error("the process that watches the command did not start");
    return watcher;
  }

  tell(plan: WatchPlan): void {
    if (this.#process.stdin.writable) this.#process.stdin.write(`${JSON.stringify(plan)}\n`);
  }

  /** Has the watcher end what is left of the command, and then itself. */
  finish(): void {
    this.#process.stdin.end();
  }
}

/** Returns the file descriptors of the sockets of this process, but for stdin, stdout and stderr. */
function openSockets(): readonly number[] {
  const open = readdirSync(existsSync("/proc/self/fd") ? "/proc/self/fd" : "/dev/fd").map(Number);
  return open.filter((descriptor) => {
    try {
      return descriptor > 2 && fstatSync(descriptor).isSocket();
    } catch {
      // That of the folder itself is closed by now.
      return false;
    }
  });
}
