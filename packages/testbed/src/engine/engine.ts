import type { Clock } from "../machine/clock.js";
import type { Software } from "./software.js";

/** A way to run servers: as local programs or in containers. */
export interface Engine {
  /** A label for reports, such as the program's path or the image name. */
  readonly title: string;
  /** Prepares a server instance without starting it. */
  prepare(program: Program): Promise<ServerInstance>;
}

/** Options of a server that are not part of its configuration. */
export interface ServerOptions extends Pick<Program, "clock" | "files"> {
  /** The server's time zone, such as `Europe/Berlin`. Defaults to the time zone of this process. */
  readonly zone?: string | undefined;
}

/** A description of the program that an engine runs. */
export interface Program {
  readonly software: Software;
  readonly args: readonly string[];
  /**
   * File contents by name. The engine writes them to the working directory before the start, readable only by the
   * server's user.
   */
  readonly files?: Readonly<Record<string, string>> | undefined;
  readonly env?: Readonly<Record<string, string>>;
  /** Gives the program a wall clock that tests can move. Ignored if the engine or machine does not support it. */
  readonly clock?: boolean | undefined;
  /** Shell commands that initialize the working directory before the first start. `$SERVER` is the program's path. */
  readonly setup?: string;
  /**
   * A shell command that cleans up what a killed program leaves outside its working directory. It runs in that
   * directory.
   */
  readonly undo?: string;
}

/** One server with its data. */
export interface ServerInstance {
  readonly clock?: Clock | undefined;
  /** Starts the program without waiting for it to be ready. */
  run(): Promise<void>;
  isRunning(): Promise<boolean>;
  /** Sends SIGKILL and resolves once the program has exited. */
  kill(): Promise<void>;
  /** Sends SIGSTOP. */
  pause(): Promise<void>;
  /** Sends SIGCONT. */
  resume(): Promise<void>;
  /** Deletes the data. The program must not be running. */
  wipe(): Promise<void>;
  /** Kills the program and removes its folder or container. */
  remove(): Promise<void>;
  /** Resolves with the program's whole output. */
  log(): Promise<string>;
}

/** Returns a shell script that runs `setup` once per working directory and then execs `$SERVER` with its arguments. */
export const startScript = (setup: string): string =>
  `set -e\nif [ ! -e .initialized ]; then\n${setup}\ntouch .initialized\nfi\nexec "$SERVER" "$@"`;
