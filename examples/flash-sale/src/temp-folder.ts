import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** A temporary folder that is deleted on disposal. */
export class TempFolder {
  readonly #path: string;

  private constructor(path: string) {
    this.#path = path;
  }

  static async create(): Promise<TempFolder> {
    return new TempFolder(await mkdtemp(join(tmpdir(), "flash-sale-")));
  }

  file(name: string): string {
    return join(this.#path, name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // libsql keeps a closed file open until the next garbage collection, and Windows cannot delete an open file.
    if (process.platform === "win32") collectGarbage();
    await rm(this.#path, { recursive: true, force: true, maxRetries: 3 }).catch((error: Error) => {
      console.error(`flash sale: ${this.#path} could not be deleted: ${error.message}`);
    });
  }
}

function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
}
