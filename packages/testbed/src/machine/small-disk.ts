import { spawnSync } from "node:child_process";
import { appendFileSync, rmSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeFolder } from "../processes/remove-folder.js";
import { removeOnExit } from "../processes/watchdog.js";

/** A folder on its own small tmpfs, for testing what happens when the disk is full. */
export class SmallDisk {
  readonly path: string;
  readonly #undo: string;
  readonly #cancelCleanup: () => void;

  private constructor(path: string) {
    this.path = path;
    this.#undo = `cd / && umount -l '${path}'`;
    this.#cancelCleanup = removeOnExit({ kind: "folder", path, undo: this.#undo });
  }

  /**
   * Mounts a file system of `bytes` bytes. Resolves with `undefined` if that fails, since it requires root on Linux.
   */
  static async make(bytes: number): Promise<SmallDisk | undefined> {
    const path = await mkdtemp(join(tmpdir(), "dlock-disk-"));
    const disk = new SmallDisk(path);
    if (spawnSync("mount", ["-t", "tmpfs", "-o", `size=${bytes}`, "tmpfs", path]).status === 0) return disk;
    await disk.remove();
    return undefined;
  }

  fill(): void {
    for (const size of [65_536, 4_096, 1]) this.#append(size);
  }

  /** Removes the file that fills the disk. */
  clear(): void {
    rmSync(this.#fillerFile, { force: true });
  }

  async remove(): Promise<void> {
    await removeFolder(this.path, this.#undo);
    this.#cancelCleanup();
  }

  get #fillerFile(): string {
    return join(this.path, "ballast");
  }

  #append(size: number): void {
    try {
      for (;;) appendFileSync(this.#fillerFile, Buffer.alloc(size));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    }
  }
}
