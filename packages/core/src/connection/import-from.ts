/**
 * Imports a module as if `file` had called `import()`. This also works in VM contexts that do not support `import()`.
 * `name` is a package name or a `file:` URL.
 */
export function importFrom(file: string, name: string): Promise<object> {
  const { constants, Script } = process.getBuiltinModule("node:vm");
  const importModuleDynamically = constants.USE_MAIN_CONTEXT_DEFAULT_LOADER;
  const load = new Script("(name) => import(name)", { filename: file, importModuleDynamically });
  return (load.runInThisContext() as (name: string) => Promise<object>)(name);
}

/**
 * True for the error that `import()` throws in a VM context that does not support it, such as Jest's CommonJS tests.
 */
export function isImportUnsupported(error: unknown): boolean {
  return (error as { code?: unknown }).code === "ERR_VM_DYNAMIC_IMPORT_CALLBACK_MISSING_FLAG";
}
