import { secretFile } from "../adapter-kit/client/secret.js";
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

/**
 * Returns a deep copy with environment variables substituted in string values, but not in field names. A value that is
 * entirely `${file:…}` becomes a function that reads the file. Throws `LockConfigError` if a variable is unset and has
 * no default.
 */
export function interpolate(value: unknown, path: string): unknown {
  if (typeof value === "string") {
    const [, file] = fileReference.exec(value) ?? [];
    return file === undefined ? substitute(value, path) : secretFile(path, file);
  }
  if (Array.isArray(value)) return value.map((item, index) => interpolate(item, childPath(path, index)));
  if (!isPlain(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, interpolate(item, childPath(path, name))]),
  );
}

function substitute(text: string, path: string): string {
  const withPasswordFile = passwordFile.test(text.replace(/\$\{(?!file:)[^{}]*\}/g, "x"));
  return text.replace(reference, (found, literal: string | undefined, inside: string, end: string) => {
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
    const value = readEnv(name) ?? fallback;
    if (value !== undefined && found === text) recordPlaceholder(value, text);
    if (value !== undefined) return value;
    throw new LockConfigError(path, found, `the environment variable ${name} to be set, or a default: \${${name}:-…}`);
  });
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
