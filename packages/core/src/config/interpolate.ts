import { readFileSync, statSync } from "node:fs";
import { type ReadSecret, secretFile } from "../adapter-kit/client/secret.js";
import { isGranted } from "../contract/environment.js";
import { LockConfigError } from "../errors/config-error.js";
import { recordPlaceholder } from "../errors/display-value.js";
import { childPath } from "./config-path.js";

const reference = /\$(\$\{)|\$\{([^}]*)(\}?)/g;

const fileReference = /^\$\{file:([^{}]+)\}$/;
/**
 * Matches a URL whose password is a `${file:…}` reference. That reference is kept, and resolved on each connection
 * attempt.
 */
const passwordFile = /^[a-z][a-z\d+.-]*:\/\/[^/?#@:]*:\$\{file:[^{}?#]+\}@/i;

/** Matches the path of a backend's URL, followed by a dot. */
const urlPath = /^(?:backends\.[\w-]+\.)?(?:quorum\[\d+\]\.|migrate\.(?:from|to)\.)*(?:url\.)?$/;

const maxNesting = 100;

/** How a string of the configuration was expanded. */
export interface Expansion {
  /** The result, except that a deliberate `$` is written as `$$`. */
  readonly text: string;
  /** The variables that were substituted, each with the index of its value in `text`. */
  readonly variables: readonly { readonly name: string; readonly value: string; readonly index: number }[];
  /** True if the string is from a JSON file, so that all text outside the variables is intended. */
  readonly isFromJson: boolean;
}

/** Maps each string that had a `${`, and each string of a JSON file, to its expansion. The key is the expanded string. */
export type Expansions = ReadonlyMap<string, Expansion>;

export interface Interpolated {
  readonly content: unknown;
  readonly expansions: Expansions;
}

/**
 * Resolves with a deep copy in which environment variables are substituted in string values, but not in field names. A
 * value that is entirely `${file:…}` becomes a function that reads the file. A backend's URL is read at once instead,
 * because it must not change while locks are held. Rejects with `LockConfigError` if a variable is unset and has no
 * default, or if the configuration contains itself.
 */
export async function interpolate(config: unknown, isFromJson = false): Promise<Interpolated> {
  const expansions = new Map<string, Expansion>();
  const urlFiles = new Set<unknown>();
  const expand = (template: string, path: string): string => {
    if (!isFromJson && !template.includes("${")) return template;
    const { result, text, variables } = substitute(template, path);
    // An equal literal elsewhere must not hide the variables of this string.
    if (variables.length > 0 || !expansions.has(result)) expansions.set(result, { text, variables, isFromJson });
    return result;
  };
  const copy = (value: unknown, path: string, ancestors: readonly object[]): unknown => {
    if (typeof value === "string") {
      const [, file] = fileReference.exec(value) ?? [];
      if (file === undefined) return expand(value, path);
      const read = secretFile(path, file);
      if (urlPath.test(`${path}.`)) urlFiles.add(read);
      return read;
    }
    if (!Array.isArray(value) && !isPlain(value)) return value;
    if (ancestors.includes(value)) throw new LockConfigError(path, value, "no circular reference");
    if (ancestors.length >= maxNesting) {
      throw new LockConfigError(path, value, `at most ${maxNesting} levels of nesting`);
    }
    const parents = [...ancestors, value];
    if (Array.isArray(value)) return value.map((item, index) => copy(item, childPath(path, index), parents));
    return Object.fromEntries(
      Object.entries(value).map(([name, item]) => [name, copy(item, childPath(path, name), parents)]),
    );
  };
  const content = copy(config, "", []);
  if (urlFiles.size > 0) await readUrls(content, urlFiles);
  return { content, expansions };
}

/** Replaces each of the functions in `urlFiles` by the URL that it reads. */
async function readUrls(parent: unknown, urlFiles: ReadonlySet<unknown>): Promise<void> {
  if (!Array.isArray(parent) && !isPlain(parent)) return;
  for (const [name, item] of Object.entries(parent)) {
    if (urlFiles.has(item)) {
      const url = unquote(await (item as ReadSecret)());
      recordPlaceholder(url, "the content of the file");
      Object.assign(parent, { [name]: url });
    } else {
      await readUrls(item, urlFiles);
    }
  }
}

function substitute(template: string, path: string): Omit<Expansion, "isFromJson"> & { readonly result: string } {
  const withPasswordFile = passwordFile.test(template.replace(/\$\{(?!file:)[^{}]*\}/g, "x"));
  const variables: Expansion["variables"][number][] = [];
  let text = "";
  let copiedUpTo = 0;
  const result = template.replace(reference, (found, literal: string | undefined, inside: string, end: string, at) => {
    if (literal !== undefined) return literal;
    if (inside.startsWith("file:")) {
      if (withPasswordFile) return found;
      throw new LockConfigError(path, "${file:…}", "it as the whole value, or as the password in a URL");
    }
    const [, name, fallback] = /^(\w+)(?::-(.*))?$/s.exec(inside) ?? [];
    if (name === undefined || end === "" || fallback?.includes("${")) {
      // Show only the variable's name. The rest may be a secret default, or a password that contains a literal `${`.
      const [known = ""] = /^\w*/.exec(inside) ?? [];
      const shown = `\${${known}${known === inside ? "" : "…"}${end}`;
      throw new LockConfigError(path, shown, "${NAME}, ${NAME:-default} with a plain default, or $${ for a plain ${");
    }
    const fromEnv = at === 0 && urlPath.test(`${path}.`) ? readUrlFromEnv(name) : readEnv(name);
    if (fromEnv === undefined) refuseMarkedName(name);
    const value = fromEnv ?? fallback;
    if (value === undefined) {
      throw new LockConfigError(
        path,
        found,
        `the environment variable ${name} to be set, or a default: \${${name}:-…}`,
      );
    }
    if (found === template) recordPlaceholder(value, template);
    text += template.slice(copiedUpTo, at);
    if (fromEnv !== undefined) variables.push({ name, value, index: text.length });
    text += value === "$" ? "$$" : value;
    copiedUpTo = at + found.length;
    return value;
  });
  return { result, text: text + template.slice(copiedUpTo), variables };
}

/** Removing the quotes around a URL renames no lock, because no URL that begins with a quote is accepted. */
function readUrlFromEnv(name: string): string | undefined {
  const value = readEnv(name);
  return value !== undefined && /^\s*(["'])[^:]*:.*\1\s*$/s.test(value) ? unquote(value) : value;
}

/** Strips the surrounding whitespace and quotes that some env-file loaders leave in. */
export function unquote(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/s, "$2");
}

/** True for plain objects. Class instances, such as clients and certificate buffers, are passed through unchanged. */
function isPlain(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  // Do not compare with `Object.prototype`: Jest runs tests in a separate realm, which has its own.
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/**
 * Reads an environment variable, and returns `undefined` if it is unset or empty. Strips one trailing newline, which
 * `echo` adds when it writes a secret. Otherwise two processes could end up with different namespaces or files.
 */
export function readEnv(name: string): string | undefined {
  // `process.env` inherits from `Object.prototype`, so a name such as `constructor` would otherwise seem to be set.
  const value = Object.hasOwn(process.env, name) ? process.env[name]?.replace(/\r?\n$/, "") : undefined;
  return value || undefined;
}

/**
 * Throws `LockConfigError` if a variable may be unset only because of the encoding of its env file. `node --env-file`
 * keeps a byte order mark in the first name, and reads no variable from UTF-16. Reading the variable here instead would
 * move locks silently.
 */
export function refuseMarkedName(name: string): void {
  const cause = Object.hasOwn(process.env, name) ? undefined : findEncodingMistake(name);
  if (cause === undefined) return;
  const message = `${name} is unset, because ${cause}. This process would not exclude those that see the variable. Stop all processes that have this file, and save it as UTF-8 without a byte order mark. To keep their locks, also delete the line of ${name}.`;
  throw new LockConfigError({ field: name, accepted: "an env file in UTF-8 without a byte order mark", message });
}

function findEncodingMistake(name: string): string | undefined {
  try {
    if (!isGranted("env")) return undefined;
    const keys = Object.keys(process.env);
    // The mark also keeps Node from removing the indentation and an `export`.
    const isMarked = (key: string): boolean => /^\uFEFF\s*(?:export\s+)?(\w+)$/.exec(key)?.[1] === name;
    if (keys.some((key) => isMarked(key) && process.env[key] !== "")) {
      return "its env file starts with a byte order mark, which has become part of that name";
    }
    // The mark of UTF-16 becomes part of the first name too. A file that starts with a comment leaves no such trace.
    const isUtf16 = [...keys, ...envFilesOfNode()].some((text) => text.startsWith("\uFFFD\uFFFD"));
    return isUtf16 ? "Node cannot read an env file that is saved as UTF-16" : undefined;
  } catch {
    // Deno throws for a variable that it may not read.
    return undefined;
  }
}

/** Returns the text of each file of `--env-file`. Reading a named pipe would block the process. */
function envFilesOfNode(): readonly string[] {
  const paths = process.execArgv.join("\0").match(/(?<=--env-file(?:-if-exists)?[=\0])[^\0]+/g) ?? [];
  const isFile = (path: string) => isGranted("read") && statSync(path, { throwIfNoEntry: false })?.isFile();
  return paths.filter(isFile).map((path) => readFileSync(path, "utf8"));
}
