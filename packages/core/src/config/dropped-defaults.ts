import { readFileSync, statSync } from "node:fs";
import { decode } from "../adapter-kit/client/decode.js";
import { absolutePath } from "../adapter-kit/client/working-directory.js";
import type { ProviderContext } from "../contract/provider.js";
import { isObject } from "./check-config.js";
import { defaultNames, type DefaultOptions } from "./config-defaults.js";
import { findConfig } from "./find-config.js";
import { sourceFromEnv } from "./load-config.js";
import { parseJson } from "./parse-json.js";
import { displayPath, jsonFile } from "./read-config.js";

interface DenoGlobal {
  readonly permissions: { querySync(permission: { readonly name: string }): { readonly state: string } };
}

/**
 * Warns if DLOCK_URL takes the place of a configuration file with `defaults`. A default that one of `inEffect` sets is
 * not missed.
 */
export function warnOfDroppedDefaults(inEffect: readonly DefaultOptions[], context: ProviderContext): void {
  const unused = readUnusedFile();
  if (unused === undefined) return;
  const dropped = defaultNames.filter(
    (name) => name in unused.defaults && inEffect.every((options) => options[name] === undefined),
  );
  if (dropped.length === 0) return;
  const problem = `DLOCK_URL is set, so dlock ignores ${displayPath(unused.file)} and its defaults (${dropped.join(", ")}).`;
  const risk = dropped.includes("prefix") ? " This process does not exclude those that use the file's prefix." : "";
  const remedy = 'Unset DLOCK_URL, and have the file read its URL from another variable, such as "${LOCKS_URL}".';
  context.emit({ code: "IGNORED_SETTING", message: `${problem}${risk} ${remedy}` });
}

/** Reads the file that would apply without DLOCK_URL. It reads only JSON, because an unused file must not run code. */
function readUnusedFile(): { readonly file: string; readonly defaults: object } | undefined {
  try {
    const url = sourceFromEnv("DLOCK_URL");
    // Tests replace the backend with `memory:`, whose locks exclude no other process anyway.
    if (url === undefined || /^memory:/i.test(url) || mayPrompt()) return undefined;
    const named = sourceFromEnv("DLOCK_CONFIG");
    const { file, unsafe } = named === undefined ? findConfig() : { file: absolutePath(named) };
    if (file === undefined || unsafe !== undefined || !jsonFile.test(file)) return undefined;
    // Reading a named pipe would block the process.
    if (!statSync(file).isFile()) return undefined;
    const content = parseJson(decode(readFileSync(file)), () => {});
    // The `defaults` beside an `adapter` are that adapter's own option.
    if (!isObject(content) || "adapter" in content || !isObject(content["defaults"])) return undefined;
    return { file, defaults: content["defaults"] };
  } catch {
    // The program does not depend on this file, so a broken one must not stop it.
    return undefined;
  }
}

/** Deno asks on the terminal for a missing permission. The search reads a variable, parent folders and the user id. */
function mayPrompt(): boolean {
  const { Deno: deno } = globalThis as { readonly Deno?: DenoGlobal };
  return ["env", "read", "sys"].some((name) => deno?.permissions.querySync({ name }).state === "prompt");
}
