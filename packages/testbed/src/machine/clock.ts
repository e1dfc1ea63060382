import { chmodSync, existsSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hasApt } from "./apt.js";
import { ensureInstalled } from "./ensure-installed.js";

const multiarch: Readonly<Record<string, string>> = { x64: "x86_64", arm64: "aarch64" };
const library = `/usr/lib/${multiarch[process.arch]}-linux-gnu/faketime/libfaketimeMT.so.1`;

/**
 * One server's wall clock, which a test can move while the server runs. As with a real clock change, the server's
 * monotonic clock is unaffected.
 */
export class Clock {
  /** Environment variables for the server's process. */
  readonly env: Readonly<Record<string, string>>;
  readonly #file: string;
  #offsetMs = 0;

  private constructor(file: string) {
    this.#file = file;
    this.env = {
      // Redis uses jemalloc, which reads the time before libfaketime has initialized. Preloading libc makes its
      // allocator take precedence over jemalloc.
      LD_PRELOAD: `${library} libc.so.6`,
      FAKETIME_TIMESTAMP_FILE: file,
      FAKETIME_NO_CACHE: "1",
      FAKETIME_DONT_FAKE_MONOTONIC: "1",
      // libfaketime's workaround for old libc versions makes timed waits in the JVM last too long.
      FAKETIME_FORCE_MONOTONIC_FIX: "0",
      NO_FAKE_STAT: "1",
    };
    this.#write();
  }

  /**
   * Creates a clock that stores its offset in `folder`. Resolves with `undefined` if libfaketime is missing and cannot
   * be installed.
   */
  static async in(folder: string): Promise<Clock | undefined> {
    if (!existsSync(library) && (!hasApt() || process.getuid?.() !== 0)) return undefined;
    await ensureInstalled({ name: "libfaketime", files: [library], apt: ["libfaketime"] });
    return new Clock(join(folder, "clock"));
  }

  /** Moves the clock forward by `ms`, or back if `ms` is negative. */
  move(ms: number): void {
    this.#offsetMs += ms;
    this.#write();
  }

  /** Returns the files that libfaketime leaves behind when the process `pid` is killed. */
  static leftovers(pid: number): readonly string[] {
    return [`/dev/shm/faketime_shm_${pid}`, `/dev/shm/sem.faketime_sem_${pid}`];
  }

  #write(): void {
    // The server reads this file whenever it reads the clock, so replace the file atomically.
    const tempFile = `${this.#file}.new`;
    writeFileSync(tempFile, `${this.#offsetMs < 0 ? "-" : "+"}${Math.abs(this.#offsetMs) / 1_000}\n`);
    chmodSync(tempFile, 0o644);
    renameSync(tempFile, this.#file);
  }
}

/**
 * Returns the environment in which a program's wall clock is ahead by a fixed time, or an empty one if datefudge cannot
 * be installed. MongoDB needs this instead of `Clock`, because its built-in allocator deadlocks with libfaketime.
 */
export async function skewedClockEnv(aheadSeconds: number): Promise<Readonly<Record<string, string>>> {
  const datefudge = `/usr/lib/${multiarch[process.arch]}-linux-gnu/datefudge/datefudge.so`;
  if (!existsSync(datefudge) && (!hasApt() || process.getuid?.() !== 0)) return {};
  await ensureInstalled({ name: "datefudge", files: [datefudge], apt: ["datefudge"] });
  return { LD_PRELOAD: datefudge, DATEFUDGE: String(-aheadSeconds) };
}
