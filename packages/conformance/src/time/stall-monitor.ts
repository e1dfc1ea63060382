import { fork } from "node:child_process";
import { appendFileSync, closeSync, mkdtempSync, openSync, readFileSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { now, sleep } from "./clock.js";
import { stalledTime, type Stall } from "./stall.js";

/** Holds the folder of the running monitor, so that child processes share it. */
const folderVariable = "DLOCK_STALL_MONITOR";

/** Returns the time in milliseconds on a monotonic clock that all processes on the host share. */
export function hostNow(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** The paths of the files that the monitor process writes. */
export interface Beats {
  /** Contains the time of the last heartbeat and the monitor's process id. */
  readonly last: string;
  /**
   * Contains one line for each heartbeat that detected a stall: the end time, how late the heartbeat was, and how much
   * time busy processes lost, all in milliseconds.
   */
  readonly stalls: string;
}

/**
 * Selects whose lost time to measure. Sleeping processes lose time only when they cannot get a CPU to wake up. Busy
 * processes also lose the time in which they share the CPUs with others.
 */
type StallKind = "sleepers" | "workers";

/**
 * Detects machine stalls, which are periods in which runnable processes get no CPU time. The measurements come from a
 * separate process, which is shared by all processes that inherit the environment.
 */
export class StallMonitor {
  readonly #folder: string;
  readonly #beats: Beats;
  readonly #stalls: Readonly<Record<StallKind, Stall[]>> = { sleepers: [], workers: [] };
  #readOffset = 0;
  #partialLine = "";

  private constructor(folder: string) {
    this.#folder = folder;
    this.#beats = { last: join(folder, "last"), stalls: join(folder, "stalls") };
  }

  static #instance: StallMonitor | undefined;

  /** Returns the monitor from the inherited environment, or starts a new one that exits with this process. */
  static get(): StallMonitor {
    const folder = process.env[folderVariable] ?? StallMonitor.#start();
    const known = StallMonitor.#instance;
    if (known && known.#folder === folder) return known;
    StallMonitor.#instance = new StallMonitor(folder);
    return StallMonitor.#instance;
  }

  static #start(): string {
    const folder = mkdtempSync(join(tmpdir(), "dlock-stalls-"));
    const { last, stalls } = new StallMonitor(folder).#beats;
    appendFileSync(stalls, "");
    const program = new URL("stall-monitor-program.js", import.meta.url);
    // The monitor must not keep this process alive or inherit the test runner's Node flags.
    const child = fork(program, [last, stalls], { execArgv: [], stdio: "ignore" });
    child.unref();
    // Bun's IPC channel has no `unref`.
    child.channel?.unref?.();
    process.env[folderVariable] = folder;
    process.once("exit", () => {
      child.kill();
      rmSync(folder, { recursive: true, force: true });
    });
    return folder;
  }

  /**
   * Resolves with the stalls that overlap a period, once the monitor has measured up to its end. Times come from
   * `performance.now()`.
   */
  async stalls(from: number, to: number, whose: StallKind = "workers"): Promise<readonly Stall[]> {
    await this.#waitForHeartbeat(to);
    this.#catchUp();
    return this.#stalls[whose].filter((stall) => stall.to > from && stall.from < to);
  }

  /** Returns how many times slower than on an idle machine busy processes ran during the last second, up to 16. */
  slowness(): number {
    this.#catchUp();
    const [span, to] = [1_000, now()];
    return span / Math.max(span / 16, span - stalledTime(this.#stalls.workers, to - span, to));
  }

  /** Returns the total milliseconds that this thread has waited for a CPU, or 0 if the system does not report that. */
  queued(): number {
    const [, ns = 0] = read("/proc/thread-self/schedstat").split(" ");
    return Number(ns) / 1e6;
  }

  /** Records that a test was retried because of a stall. */
  note(description: string): void {
    appendFileSync(join(this.#folder, "again"), `${description}\n`);
  }

  /** Returns the records that `note` made in all processes that share this monitor. */
  noted(): readonly string[] {
    return read(join(this.#folder, "again")).split("\n").slice(0, -1);
  }

  /**
   * Waits for a heartbeat after `moment`. Stops waiting after 2 seconds, because the monitor process may have been
   * killed.
   */
  async #waitForHeartbeat(moment: number): Promise<void> {
    const hostMoment = moment + hostNow() - now();
    for (const end = now() + 2_000; now() < end; await sleep(5)) {
      if (Number.parseFloat(read(this.#beats.last)) >= hostMoment) return;
    }
  }

  #catchUp(): void {
    const { text, end } = readFrom(this.#beats.stalls, this.#readOffset);
    this.#readOffset = end;
    const lines = (this.#partialLine + text).split("\n");
    this.#partialLine = lines.pop() ?? "";
    const clockOffsetMs = hostNow() - now();
    for (const line of lines) {
      const [at = 0, late = 0, lost = 0] = line.split(" ").map(Number);
      const to = at - clockOffsetMs;
      if (late > 0) this.#stalls.sleepers.push({ from: to - late, to });
      this.#stalls.workers.push({ from: to - lost, to });
    }
  }
}

/** Returns an empty string if the file does not exist. */
function read(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

function readFrom(path: string, start: number): { readonly text: string; readonly end: number } {
  const chunks: Buffer[] = [];
  let end = start;
  try {
    const file = openSync(path, "r");
    try {
      for (;;) {
        const chunk = Buffer.alloc(65_536);
        const length = readSync(file, chunk, 0, chunk.length, end);
        if (length === 0) break;
        chunks.push(chunk.subarray(0, length));
        end += length;
      }
    } finally {
      closeSync(file);
    }
  } catch {
    // The process that started the monitor has deleted the file, so there are no more stalls to read.
  }
  return { text: Buffer.concat(chunks).toString("latin1"), end };
}
