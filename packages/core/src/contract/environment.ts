interface DenoGlobal {
  readonly permissions: { querySync(permission: { readonly name: string }): { readonly state: string } };
}

/** Deno throws, or asks on the terminal, if a permission is missing. */
export function isGranted(name: string, variable?: string): boolean {
  const { Deno: deno } = globalThis as { readonly Deno?: DenoGlobal };
  return deno === undefined || deno.permissions.querySync({ name, ...(variable && { variable }) }).state === "granted";
}

/** Returns `undefined` if the variable is not set, or may not be read. */
export function readVariable(name: string): string | undefined {
  return isGranted("env", name) ? process.env[name] : undefined;
}
