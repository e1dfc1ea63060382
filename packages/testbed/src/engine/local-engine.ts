import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { realpathSync, rmSync } from "node:fs";
import { chown, mkdir, mkdtemp, open, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { Clock } from "../machine/clock.js";
import { findCommand } from "../machine/find-command.js";
import { unprivilegedUser } from "../machine/unprivileged-user.js";
import type { User } from "../machine/unprivileged-user.js";
import { killTree, pauseTree, resumeTree } from "../processes/process-tree.js";
import { removeFolder } from "../processes/remove-folder.js";
import { removeOnExit } from "../processes/watchdog.js";
import { type Engine, type ServerInstance, type Program, startScript } from "./engine.js";
import type { Software } from "./software.js";

/** Returns an engine that runs the locally installed program, or `undefined` if it is not installed. */
export function findLocalEngine(software: Software): Engine | undefined {
  const command = software.commands
    .map(findCommand)
    .find((path) => path !== undefined && basename(realpathSync(path)) !== software.impostor);
  if (command === undefined) return undefined;
  const user = process.getuid?.() === 0 ? unprivilegedUser(software.users) : undefined;
  return { title: command, prepare: (program) => LocalInstance.prepare(command, program, user) };
}

class LocalInstance implements ServerInstance {
  readonly #command: string;
  readonly #program: Program;
  readonly #user: User | undefined;
  readonly #folder: string;
  readonly #cancelCleanup: () => void;
  #clock: Clock | undefined;
  #child: ChildProcess | undefined;

  private constructor(command: string, program: Program, user: User | undefined, folder: string) {
    this.#command = command;
    this.#program = program;
    this.#user = user;
    this.#folder = folder;
    const cancellations = [
      removeOnExit({ kind: "folder", path: folder }),
      removeOnExit({ kind: "folder", path: this.#dataFolder, undo: program.undo }),
    ];
    this.#cancelCleanup = () => {
      for (const cancel of cancellations) cancel();
    };
  }

  static async prepare(command: string, program: Program, user: User | undefined): Promise<LocalInstance> {
    const folder = await mkdtemp(join(tmpdir(), `dlock-${program.software.backend}-`));
    const instance = new LocalInstance(command, program, user, folder);
    await instance.#chownToUser(folder);
    if (program.clock === true) instance.#clock = await Clock.in(folder);
    await instance.#createDataFolder();
    return instance;
  }

  get clock(): Clock | undefined {
    return this.#clock;
  }

  async run(): Promise<void> {
    const log = await open(this.#logFile, "a");
    try {
      const { args, env, setup } = this.#program;
      const [command, ...rest] =
        setup === undefined ? [this.#command, ...args] : ["sh", "-c", startScript(setup), "sh", ...args];
      const child = spawn(command, rest, {
        ...this.#user,
        cwd: this.#dataFolder,
        env: { ...process.env, ...this.#clock?.env, ...env, SERVER: this.#command },
        detached: true,
        stdio: ["ignore", log.fd, log.fd],
      });
      await once(child, "spawn");
      const pid = child.pid ?? 0;
      const leftovers = this.#clock ? Clock.leftovers(pid) : [];
      const cancellations = [
        ...leftovers.map((path) => removeOnExit({ kind: "folder", path })),
        removeOnExit({ kind: "process", pid }),
      ];
      child.once("exit", () => {
        for (const path of leftovers) rmSync(path, { force: true });
        for (const cancel of cancellations) cancel();
      });
      // A running server must not keep the test process alive.
      child.unref();
      this.#child = child;
    } finally {
      await log.close();
    }
  }

  isRunning(): Promise<boolean> {
    return Promise.resolve(isAlive(this.#child));
  }

  async kill(): Promise<void> {
    const child = this.#child;
    if (!isAlive(child)) return;
    child.ref();
    const exited = once(child, "exit");
    await killTree(child.pid);
    await exited;
  }

  async pause(): Promise<void> {
    if (isAlive(this.#child)) await pauseTree(this.#child.pid);
  }

  resume(): Promise<void> {
    if (isAlive(this.#child)) resumeTree(this.#child.pid);
    return Promise.resolve();
  }

  async wipe(): Promise<void> {
    await removeFolder(this.#dataFolder, this.#program.undo);
    await this.#createDataFolder();
  }

  async remove(): Promise<void> {
    await this.kill();
    await removeFolder(this.#dataFolder, this.#program.undo);
    await removeFolder(this.#folder);
    this.#cancelCleanup();
  }

  log(): Promise<string> {
    return readFile(this.#logFile, "utf8");
  }

  get #dataFolder(): string {
    return join(this.#folder, "data");
  }

  get #logFile(): string {
    return join(this.#folder, "log");
  }

  async #createDataFolder(): Promise<void> {
    await mkdir(this.#dataFolder);
    await this.#chownToUser(this.#dataFolder);
    for (const [name, text] of Object.entries(this.#program.files ?? {})) {
      await writeFile(join(this.#dataFolder, name), text, { mode: 0o600 });
      await this.#chownToUser(join(this.#dataFolder, name));
    }
  }

  async #chownToUser(path: string): Promise<void> {
    if (this.#user) await chown(path, this.#user.uid, this.#user.gid);
  }
}

function isAlive(child: ChildProcess | undefined): child is ChildProcess & { readonly pid: number } {
  return child?.pid !== undefined && child.exitCode === null && child.signalCode === null;
}
