import { createHash, randomUUID } from "node:crypto";
import { link, mkdir, readdir, readFile, stat, unlink, utimes, writeFile } from "node:fs/promises";
import { resolve } from "node:path";

/** A file starts with its ttl, padded so that a renewal can overwrite it in place. The claim's id follows. */
const ttlDigits = 10;

/** One hold. Its token is the number of its file, and it expires one ttl after that file was last written. */
export interface Page {
  readonly token: bigint;
  readonly claim: string;
  readonly expires: number;
}

/** The holds of one key, numbered from 1. Only the last file counts. It is never removed, so no number is reused. */
export class Ledger {
  readonly #folder: string;

  constructor(folder: string, key: string) {
    this.#folder = resolve(folder, createHash("sha256").update(key).digest("hex"));
  }

  async last(): Promise<Page | undefined> {
    for (;;) {
      const token = (await this.#numbers()).at(-1);
      if (token === undefined) return undefined;
      const page = await this.#read(token).catch(missing);
      // A file that was removed in between was no longer the last one.
      if (page !== undefined) return page;
    }
  }

  /** Adds a page. Resolves with false if a page with this number or a larger one exists, so only one caller wins. */
  append(token: bigint, claim: string, ttl: number): Promise<boolean> {
    return this.#draft(padded(ttl) + claim, async (draft) => {
      if ((await link(draft, this.#path(token)).catch(exists)) === false) return false;
      const numbers = await this.#numbers();
      // A process that was paused may have reused an old number whose file had already been removed.
      const isLast = numbers.at(-1) === token;
      const stale = isLast ? numbers.slice(0, -1) : [token];
      await Promise.all(stale.map((number) => unlink(this.#path(number)).catch(missing)));
      return isLast;
    });
  }

  /** The file system stamps the write when it happens, so a delayed renewal with the same ttl only lengthens. */
  async restart(token: bigint, ttl: number): Promise<void> {
    await writeFile(this.#path(token), padded(ttl), { flag: "r+" }).catch(missing);
  }

  async expire(token: bigint): Promise<void> {
    await utimes(this.#path(token), 0, 0).catch(missing);
  }

  /** Returns the time in ms on the file system's clock, which all processes share. */
  now(): Promise<number> {
    return this.#draft("", async (draft) => (await stat(draft)).mtimeMs);
  }

  async #read(token: bigint): Promise<Page> {
    // Read the ttl first, because a new ttl counted from the old time could make the hold look expired.
    const text = await readFile(this.#path(token), "utf8");
    const { mtimeMs } = await stat(this.#path(token));
    return { token, claim: text.slice(ttlDigits), expires: mtimeMs + Number(text.slice(0, ttlDigits)) };
  }

  async #draft<Result>(text: string, work: (file: string) => Promise<Result>): Promise<Result> {
    const file = resolve(this.#folder, `draft-${randomUUID()}`);
    await mkdir(this.#folder, { recursive: true });
    await writeFile(file, text);
    try {
      return await work(file);
    } finally {
      await unlink(file);
    }
  }

  async #numbers(): Promise<readonly bigint[]> {
    const names = (await readdir(this.#folder).catch(missing)) ?? [];
    return names
      .filter((name) => /^\d+$/.test(name))
      .map(BigInt)
      .sort((one, other) => Number(one - other));
  }

  #path(token: bigint): string {
    return resolve(this.#folder, String(token));
  }
}

function padded(ttl: number): string {
  return String(ttl).padStart(ttlDigits, "0");
}

function missing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}

function exists(error: NodeJS.ErrnoException): false {
  if (error.code !== "EEXIST") throw error;
  return false;
}
