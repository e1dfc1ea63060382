import { readFile } from "node:fs/promises";
import { relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { hasNoImports, importFrom } from "../connection/import-from.js";
import { workingDirectory } from "../connection/working-directory.js";
import type { ProviderContext } from "../contract/provider.js";
import { isLockError, LockConfigError } from "../errors/errors.js";
import { fieldOf } from "../errors/field-of.js";
import { messageOf } from "../errors/masked.js";
import { decode } from "../connection/decode.js";
import { interpolate } from "./interpolate.js";
import { JsonMistake, parseJson } from "./parse-json.js";

const jsonFile = /\.jsonc?$/i;
/** Matches the path of a configuration file. */
export const configFile: RegExp = /\.(jsonc?|[cm]?[jt]s)$/i;

/** Returns the path for errors: from the working directory, if the file is inside it. */
export function shownPath(file: string): string {
  const folder = workingDirectory();
  const near = folder === undefined ? ".." : relative(folder, file);
  return near.startsWith("..") ? file : near;
}

/**
 * Reads a configuration file, and fills in the variables of the environment. Does not check the content. Rejects with
 * `LockConfigError`.
 */
export async function readConfig(file: string, context: ProviderContext): Promise<unknown> {
  if (jsonFile.test(file)) {
    return interpolate(
      parse(file, decode(await readFile(file).catch((error: unknown) => refuse(file, error))), context),
      "",
    );
  }
  const loaded = await importFile(pathToFileURL(resolve(file)).href).catch((error: unknown) => refuse(file, error));
  if (!("default" in loaded)) {
    throw new LockConfigError(shownPath(file), Object.keys(loaded), "the configuration as its default export");
  }
  try {
    // The export may be a promise, and may have getters.
    return interpolate(await defaultOf(loaded), "");
  } catch (error) {
    if (isLockError(error)) throw error;
    return refuse(file, error);
  }
}

/** Returns the default export. Of a CommonJS module that was an ES module before it was compiled, Node shows all exports as the default. */
function defaultOf({ default: found }: { readonly default: unknown }): unknown {
  const wasCompiled = typeof found === "object" && found !== null && "__esModule" in found && "default" in found;
  return wasCompiled ? found.default : found;
}

function parse(file: string, text: string, context: ProviderContext): unknown {
  try {
    return parseJson(text, ({ name, lines: [first, second] }) => {
      const message = `${shownPath(file)} has ${JSON.stringify(name)} in line ${first} and again in line ${second}, which counts`;
      context.emit({ code: "CONFIG_REPEATED", message: `${message}: remove one of them` });
    });
  } catch (error) {
    if (!(error instanceof JsonMistake)) throw error;
    const accepted = `JSON: line ${error.line} needs ${error.accepted}`;
    throw new LockConfigError("configuration file", shownPath(file), accepted);
  }
}

async function importFile(url: string): Promise<object> {
  try {
    return (await import(/* webpackIgnore: true */ /* @vite-ignore */ url)) as object;
  } catch (error) {
    if (hasNoImports(error)) return importFrom(url, url);
    throw error;
  }
}

function refuse(file: string, error: unknown): never {
  const accepted =
    fieldOf(error, "code") === "ERR_UNKNOWN_FILE_EXTENSION"
      ? `a .json, .js or .mjs file: Node ${process.versions.node} does not import TypeScript (22.18 and later do, or a loader such as tsx)`
      : `a file that can be read: ${messageOf(error)}`;
  throw new LockConfigError("configuration file", shownPath(file), accepted, undefined, error);
}
