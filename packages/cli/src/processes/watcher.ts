import { type ChildProcessByStdio, spawn, type StdioOptions } from "node:child_process";
import { once } from "node:events";
import { existsSync, fstatSync, readdirSync } from "node:fs";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import type { Guarantees } from "@dlock/core";
import type { CommandIdentity } from "./process-tree.js";

/** The deadlines that dlock periodically sends to its watcher, as one line of JSON. Times come from `machineNow`. */
export interface WatchPlan {
  readonly identity: CommandIdentity;
  /** When the command gets SIGTERM, unless a newer plan arrives first. 0 means that dlock requests termination now. */
  readonly terminateAt: number;
  readonly killAt: number;
}

/** The watcher's exit status after it has terminated the command because a deadline passed. */
export const overdueStatus = 3;

/**
 * Starts and controls the watchdog process, `watcher-program.ts`, which terminates the command.
 *
 * The watcher can inherit dlock's sockets, although it never uses them. If dlock is killed, a lock that is tied to a
 * connection then stays held until the watcher has terminated the command and exited.
 */
export class Watcher {
  /**
   * Resolves when the watcher exits. `"overdue"` means that it terminated the command because no new plan arrived in
   * time. `"died"` means that it exited without doing its job.
   */
  readonly ended: Promise<"done" | "overdue" | "died">;
  readonly #process: ChildProcessByStdio<Writable, Readable, null>;

  private constructor(sockets: readonly number[]) {
    const program = fileURLToPath(new URL("watcher-program.js", import.meta.url));
    const stdio: StdioOptions = ["pipe", "pipe", "inherit", ...sockets];
    const child = spawn(process.execPath, [program], { detached: true, stdio, env: watcherEnvironment() });
    this.#process = child as ChildProcessByStdio<Writable, Readable, null>;
    // A write fails if the watcher has died, which `ended` already reports.
    this.#process.stdin.on("error", () => {});
    this.ended = once(this.#process, "exit").then(
      ([status]) => {
        if (status === 0) return "done";
        return status === overdueStatus ? "overdue" : "died";
      },
      () => "died",
    );
  }

  /**
   * Resolves when the watcher is ready for plans. Call it while the lock is held, so that the lock's connection is open
   * and can be inherited.
   */
  static async start({ alive }: Guarantees): Promise<Watcher> {
    // Share sockets only when the lock depends on them. A shared connection stays open on the server after dlock drops
    // it, and on macOS the spawn switches the sockets to blocking mode.
    const watcher = new Watcher(alive === "connection" ? openSockets() : []);
    const first = await Promise.race([once(watcher.#process.stdout, "data"), watcher.ended]);
    if (typeof first === "string") throw new Error("the process that watches the command did not start");
    return watcher;
  }

  sendPlan(plan: WatchPlan): void {
    if (this.#process.stdin.writable) this.#process.stdin.write(`${JSON.stringify(plan)}\n`);
  }

  /** Makes the watcher terminate the command's remaining processes and exit. */
  finish(): void {
    this.#process.stdin.end();
  }
}

/**
 * NODE_OPTIONS is meant for the command and must not affect the watcher. The exception is the loaders of Yarn's
 * Plug'n'Play, without which Node cannot read the watcher's program from its zip file.
 */
function watcherEnvironment(): Record<string, string> {
  const preload = /(?<!\S)(?:-r|--require|--import|--(?:experimental-)?loader)[ =]+(?:"(?:\\.|[^"\\])*"|\S+)/g;
  const preloads = process.env["NODE_OPTIONS"]?.match(preload) ?? [];
  const loaders = preloads.filter((option) => /\.pnp\.(?:c?js|loader\.mjs)"?$/.test(option));
  // Node would print that loaders are experimental.
  return loaders.length === 0 ? {} : { NODE_OPTIONS: [...loaders, "--no-warnings"].join(" ") };
}

/** Returns the file descriptors of this process's sockets, excluding stdin, stdout and stderr. */
function openSockets(): readonly number[] {
  const open = readdirSync(existsSync("/proc/self/fd") ? "/proc/self/fd" : "/dev/fd").map(Number);
  return open.filter((descriptor) => {
    try {
      return descriptor > 2 && fstatSync(descriptor).isSocket();
    } catch {
      // The listing includes the descriptor of the directory itself, which is closed by now.
      return false;
    }
  });
}
