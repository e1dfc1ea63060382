/**
 * Reads an environment variable, and returns `undefined` if it is unset or empty. Strips one trailing newline, which
 * `echo` adds when it writes a secret. Otherwise two processes could end up with different namespaces or files.
 */
export function readEnv(name: string): string | undefined {
  // `process.env` inherits from `Object.prototype`, so a name such as `constructor` would otherwise seem to be set.
  const value = Object.hasOwn(process.env, name) ? process.env[name]?.replace(/\r?\n$/, "") : undefined;
  return value || undefined;
}
