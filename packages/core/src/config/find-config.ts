import { lstatSync } from "node:fs";
import { dirname, join } from "node:path";
import { wholePath } from "../connection/working-directory.js";
import { LockConfigError } from "../errors/errors.js";
import { changeableByOthers } from "./changeable-by-others.js";

const names = ["dlock.config.json", "dlock.config.jsonc", "dlock.config.js", "dlock.config.mjs", "dlock.config.ts"];

const otherFormats = ["dlock.config.yml", "dlock.config.yaml", "dlock.config.toml"];
/** The answer to a file in a format that dlock does not read. */
export const sameAsJson = "the same as JSON, for example in dlock.config.json";

/** The result of the search for a configuration file. */
export interface FoundConfig {
  readonly file?: string | undefined;
  /** The last folder of the search, if the file lies above it. */
  readonly above?: string | undefined;
  /** The file, or a folder between it and the program, that others may change. Then the file is not taken. */
  readonly unsafe?: string | undefined;
}

/**
 * Finds the nearest configuration file, from the working directory up to the nearest folder with a `package.json`.
 * Without such a folder it looks in the working directory only. A file further up may belong to anybody, and it names code to run: it is taken only if
 * nobody else can have put it there. Throws `LockConfigError` for two files in one folder.
 */
export function findConfig(): FoundConfig {
  const start = wholePath("");
  const folders = foldersFrom(start);
  const border = folders.find((folder) => isThere(join(folder, "package.json"))) ?? start;
  const last = folders.indexOf(border);
  for (const [index, folder] of folders.entries()) {
    const found = names.filter((name) => isThere(join(folder, name)));
    if (found[0] === undefined) continue;
    const file = join(folder, found[0]);
    const above = index > last ? border : undefined;
    const unsafe = above && changeableByOthers([file, ...folders.slice(0, index + 1)]);
    if (found.length > 1 && unsafe === undefined) {
      throw new LockConfigError("configuration file", found.join(" and "), "one of them");
    }
    return { file, above, unsafe };
  }
  const other = otherFormats.find((name) => isThere(join(start, name)));
  if (other !== undefined) throw new LockConfigError("configuration file", other, sameAsJson);
  return {};
}

/** True also for a broken link: reading it gives an error, which is better than to take another file further up. */
function isThere(file: string): boolean {
  try {
    return lstatSync(file, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    const why = (error as Error).message;
    throw new LockConfigError("configuration file", file, `a folder that can be searched: ${why}`, undefined, error);
  }
}

/** Returns the folder and all above it, the nearest first. */
function foldersFrom(folder: string): readonly string[] {
  const parent = dirname(folder);
  return parent === folder ? [folder] : [folder, ...foldersFrom(parent)];
}
