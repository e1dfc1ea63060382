import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { onTestFinished, type TestContext } from "vitest";
import type { Section } from "./history.js";
import { type Language, MissingToolError, type Program, programIn } from "./programs.js";

/** One library, and the lock that it takes. */
export interface Side {
  /** Names the side in histories. */
  readonly title: string;
  readonly language: Language;
  /** The arguments of the contender, without the ttl: see the README. */
  readonly args: readonly [kind: string, address: string, name: string];
  /** True if the library does not renew, so that its locks expire after the ttl. */
  readonly neverRenews?: boolean;
}

/** The work of one process. */
export interface Load {
  readonly threads: number;
  /** Number of critical sections for each thread. */
  readonly sections: number;
  /** The milliseconds between a thread's release and its next acquire. */
  readonly rest: number;
}

/** The duration of every lease and session, in milliseconds. */
export const ttl = 3_000;

/** Returns the ms of the monotonic clock that all processes of a machine share. */
export function now(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** Returns dlock's side of a pair. `where` is the argument of `createLocks`. */
export function dlock(where: object, key: string, mode = "exclusive", title = "dlock"): Side {
  return { title, language: "node", args: [mode, JSON.stringify(where), key] };
}

/** Starts a connected process, which is killed after the test. Skips the test if a tool is missing. */
export async function start(side: Side, { skip }: TestContext): Promise<Contender> {
  const program = await programIn(side.language).catch((error: unknown) => {
    if (!(error instanceof MissingToolError)) throw error;
    process.stdout.write(`left out: ${side.title}, because ${error.message}\n`);
    return skip(error.message);
  });
  const contender = new Contender(side, program);
  onTestFinished(() => contender.signal("SIGKILL"));
  await contender.ready;
  return contender;
}

/** A process that acquires and releases one lock on command. */
export class Contender {
  readonly side: Side;
  readonly ready: Promise<unknown>;
  /** The codes of the warnings of dlock. */
  readonly warnings: string[] = [];
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string, undefined>;
  #stderr = "";

  constructor(side: Side, { command: [program = "", ...args], env }: Program) {
    this.side = side;
    this.#child = spawn(program, [...args, ...side.args, String(ttl)], { env: { ...process.env, ...env } });
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    this.#child.stderr.on("data", (text) => (this.#stderr += String(text)));
    this.#child.on("error", (error) => (this.#stderr += error.message));
    // `#readReply` reports that the process has exited.
    this.#child.stdin.on("error", () => {});
    this.ready = this.#readReply();
  }

  /** Resolves when the process holds the lock. */
  async acquire(): Promise<Omit<Section, "to">> {
    const asked = now();
    this.#child.stdin.write("acquire\n");
    const [, from, token] = await this.#readReply();
    return { side: this.side.title, asked, from: Number(from) / 1e6, token: tokenIn(token) };
  }

  /** Resolves also if the hold was lost. */
  async release(): Promise<void> {
    this.#child.stdin.write("release\n");
    await this.#readReply();
  }

  /** Adds one to the number in a file, in each critical section. */
  async count(counter: string, { threads, sections, rest }: Load): Promise<readonly Section[]> {
    this.#child.stdin.write(`count ${counter} ${threads} ${sections} ${rest}\n`);
    const done: Section[] = [];
    for (;;) {
      const [word, ...values] = await this.#readReply();
      if (word !== "section") return done;
      const [asked = 0, from = 0, to = 0] = values.slice(0, 3).map((ns) => Number(ns) / 1e6);
      done.push({ side: this.side.title, asked, from, to, token: tokenIn(values[3]), found: Number(values[4]) });
    }
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Resolves with the words of the next line. Rejects if the process has ended. */
  async #readReply(): Promise<readonly string[]> {
    for (;;) {
      const { value } = await this.#lines.next();
      if (value === undefined) throw new Error(`${this.side.title} has ended:\n${this.#stderr}`);
      const words = value.split(" ");
      if (words[0] !== "warning") return words;
      this.warnings.push(String(words[1]));
    }
  }
}

function tokenIn(text = "-"): bigint | undefined {
  return text === "-" ? undefined : BigInt(text);
}
