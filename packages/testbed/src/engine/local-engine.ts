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
import type { Engine, ServerInstance, Program } from "./engine.js";
import type { Software } from "./software.js";
import { startScript } from "./start-script.js";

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
  readonly #forget: () => void;
  #clock: Clock | undefined;
  #child: ChildProcess | undefined;

  private constructor(command: string, program: Program, user: User | undefined, folder: string) {
    this.#command = command;
    this.#program = program;
    this.#user = user;
    this.#folder = folder;
    const forget = [
      removeOnExit({ kind: "folder", path: folder }),
      removeOnExit({ kind: "folder", path: this.#data, undo: program.undo }),
    ];
    this.#forget = () => {
      for (const cancel of forget) cancel();
    };
  }

  static async prepare(command: string, program: Program, user: User | undefined): Promise<LocalInstance> {
    const folder = await mkdtemp(join(tmpdir(), `dlock-${program.software.backend}-`));
    const instance = new LocalInstance(command, program, user, folder);
    await instance.#own(folder);
    if (program.clock === true) instance.#clock = await Clock.in(folder);
    await instance.#furnish();
    return instance;
  }

  get clock(): Clock | undefined {
    return this.#clock;
  }

  async run(): Promise<void> {
    const log = await open(this.#log, "a");
    try {
      const { args, env, setup } = this.#program;
      const [command, ...rest] =
        setup === undefined ? [this.#command, ...args] : ["sh", "-c", startScript(setup), "sh", ...args];
      const child = spawn(command, rest, {
        ...this.#user,
        cwd: this.#data,
        env: { ...process.env, ...this.#clock?.env, ...env, SERVER: this.#command },
        detached: true,
        stdio: ["ignore", log.fd, log.fd],
      });
      await once(child, "spawn");
      const pid = child.pid ?? 0;
      const leftovers = this.#clock ? Clock.leftovers(pid) : [];
      const forget = [
        ...leftovers.map((path) => removeOnExit({ kind: "folder", path })),
        removeOnExit({ kind: "process", pid }),
      ];
      child.once("exit", () => {
        for (const path of leftovers) rmSync(path, { force: true });
        for (const cancel of forget) cancel();
      });
      // A running server must not keep the test process alive.
      child.unref();
      this.#child = child;
    } finally {
      await log.close();
    }
  }

  isRunning(): Promise<boolean> {
    return Promise.resolve(alive(this.#child));
  }

  async kill(): Promise<void> {
    const child = this.#child;
    if (!alive(child)) return;
    child.ref();
    const gone = once(child, "exit");
    await killTree(child.pid);
    await gone;
  }

  async pause(): Promise<void> {
    if (alive(this.#child)) await pauseTree(this.#child.pid);
  }

  resume(): Promise<void> {
    if (alive(this.#child)) resumeTree(this.#child.pid);
    return Promise.resolve();
  }

  async wipe(): Promise<void> {
    await removeFolder(this.#data, this.#program.undo);
    await this.#furnish();
  }

  async remove(): Promise<void> {
    await this.kill();
    await removeFolder(this.#data, this.#program.undo);
    await removeFolder(this.#folder);
    this.#forget();
  }

  async log(): Promise<string> {
    return (await readFile(this.#log, "utf8")).split("\n").slice(-20).join("\n").trim();
  }

  get #data(): string {
    return join(this.#folder, "data");
  }

  get #log(): string {
    return join(this.#folder, "log");
  }

  async #furnish(): Promise<void> {
    await mkdir(this.#data);
    await this.#own(this.#data);
    for (const [name, text] of Object.entries(this.#program.files ?? {})) {
      await writeFile(join(this.#data, name), text, { mode: 0o600 });
      await this.#own(join(this.#data, name));
    }
  }

  async #own(path: string): Promise<void> {
    if (this.#user) await chown(path, this.#user.uid, this.#user.gid);
  }
}

function alive(child: ChildProcess | undefined): child is ChildProcess & { readonly pid: number } {
  return child?.pid !== undefined && child.exitCode === null && child.signalCode === null;
}
