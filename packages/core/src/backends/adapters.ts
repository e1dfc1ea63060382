import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { urlOfAddress } from "../config/bare-address.js";
import { membersOf, schemeOf } from "../config/check-config.js";
import type { BackendRef, Config } from "../config/config.js";
import { hasNoImports, importFrom } from "../connection/import-from.js";
import { requireFrom } from "../connection/require-from.js";
import { workingDirectory } from "../connection/working-directory.js";
import type { ProviderFactory } from "../contract/provider.js";
import { LockConfigError } from "../errors/errors.js";
import { messageOf } from "../errors/masked.js";
import { asWritten } from "../errors/variables.js";
import { createProvider as createMemory } from "../memory/memory-factory.js";

interface Adapter {
  readonly package: string;
  /** The packages that npm has to install for it. */
  readonly install: string;
  /** The call that makes its provider by hand, for programs that a bundler made into one file. */
  readonly provider: string;
  /** The entry point to import it from, which brings the driver into the bundle. */
  readonly entryPoint: string;
}

const redis: Adapter = {
  package: "@dlock/redis",
  install: "@dlock/redis ioredis",
  provider: "redisProvider({ url })",
  entryPoint: "@dlock/redis/ioredis",
};
const zookeeper: Adapter = {
  package: "@dlock/zookeeper",
  install: "@dlock/zookeeper",
  provider: "zookeeperProvider({ url })",
  entryPoint: "@dlock/zookeeper",
};
const sql = (driver: string, server: string, provider = "sqlProvider({ url })"): Adapter => ({
  package: "@dlock/sql",
  install: `@dlock/sql ${driver}`,
  provider,
  entryPoint: `@dlock/sql/${server}`,
});

/** The adapters by URL scheme, the fastest first: `recommend` sorts by this order. */
const adapters: { readonly [scheme: string]: Adapter } = {
  redis,
  rediss: redis,
  "redis+sentinel": redis,
  "redis+cluster": redis,
  "redis+quorum": redis,
  valkey: redis,
  valkeys: redis,
  zookeeper,
  zk: zookeeper,
  postgres: sql("pg", "postgres"),
  postgresql: sql("pg", "postgres"),
  mysql: sql("mysql2", "mysql"),
  mariadb: sql("mysql2", "mysql"),
  sqlite: sql("libsql", "sqlite", "sqlProvider({ filename })"),
};

/**
 * Returns a number that is larger for slower backends. A combination is as slow as its slowest member. Backends of
 * third parties come last.
 */
export function costOf(ref: BackendRef | undefined, backends: Config["backends"]): number {
  if (typeof ref === "object" && !("url" in ref)) {
    return Math.max(...membersOf(ref).map((one) => costOf(one, backends)));
  }
  if (ref === undefined || (typeof ref === "object" && "adapter" in ref)) return Number.POSITIVE_INFINITY;
  const text = typeof ref === "string" ? ref : (ref.url as string);
  const scheme = schemeOf(text);
  if (scheme === "") return costOf(backends[text], backends);
  if (scheme === "memory") return -1;
  const index = Object.keys(adapters).indexOf(scheme);
  return index < 0 ? Number.POSITIVE_INFINITY : index;
}

/**
 * Loads the adapter that serves the scheme of a URL, and resolves with its factory. Rejects with a `LockConfigError`
 * that names the packages to install.
 */
export async function loadAdapter(url: string): Promise<ProviderFactory> {
  const scheme = schemeOf(url);
  if (scheme === "memory") return createMemory;
  const adapter = Object.hasOwn(adapters, scheme) ? adapters[scheme] : undefined;
  if (adapter === undefined) {
    const meant = urlOfAddress(url);
    if (meant !== undefined) throw new LockConfigError("url", url, meant);
    const accepted = `a scheme out of memory:, ${Object.keys(adapters).join(":, ")}:, or an entry that names its package: { url, adapter }`;
    throw new LockConfigError("url", asWritten(url) ?? `${scheme}:`, accepted);
  }
  const loaded = (await importPackage(adapter.package)) ?? (await importFirst(startingFiles(), adapter.package));
  if (loaded === undefined) {
    const inBundle = `a bundle does not find it by a URL: createLocks(${adapter.provider}), imported from ${adapter.entryPoint}`;
    const accepted = `its adapter to be installed: npm install ${adapter.install}; ${inBundle}`;
    throw new LockConfigError("url", `${scheme}:`, accepted);
  }
  return factoryOf(loaded, "url", `${scheme}:`, adapter.package);
}

/**
 * Loads an adapter of a third party, and resolves with its factory. `name`: a package, or the path of a file, looked up
 * from `folder`. Rejects with `LockConfigError`.
 */
export async function loadForeignAdapter(name: string, folder: string): Promise<ProviderFactory> {
  let loaded: Module | undefined;
  try {
    loaded = await importFirst([resolve(folder, "package.json"), ...startingFiles()], name);
  } catch (error) {
    throw new LockConfigError("adapter", name, `a module that can be loaded: ${messageOf(error)}`, undefined, error);
  }
  if (loaded === undefined) {
    const isFile = /^\.{0,2}[\\/]|^[a-z]:/i.test(name);
    const accepted = isFile
      ? "a file that exists"
      : `a package that is installed: npm install ${name}; or a file, whose path begins with ./`;
    throw new LockConfigError("adapter", name, accepted);
  }
  return factoryOf(loaded, "adapter", name, name);
}

function factoryOf(loaded: Module, field: string, value: string, name: string): ProviderFactory {
  // Node finds not all exports of a CommonJS module, but shows all of them as its default.
  const create = loaded.createProvider ?? loaded.default?.createProvider;
  if (typeof create === "function") return create as ProviderFactory;
  throw new LockConfigError(field, value, `a ${name} that exports createProvider`);
}

type Module = { readonly createProvider?: unknown; readonly default?: { readonly createProvider?: unknown } | null };

async function importPackage(name: string, specifier: string = name): Promise<Module | undefined> {
  try {
    return (await import(/* webpackIgnore: true */ /* @vite-ignore */ specifier)) as Module;
  } catch (error) {
    if (isMissing(error, name) || hasNoImports(error)) return undefined;
    throw error;
  }
}

/**
 * Returns files of the application: an adapter is its dependency, and a strict package layout does not show that to this
 * package. In the CommonJS build this file comes first, because `import()`, which looks from here, may not work there.
 */
function startingFiles(): readonly string[] {
  const folder = workingDirectory();
  return [ownFile(), process.argv[1], folder && join(folder, "package.json")].filter((from) => from !== undefined);
}

/** Returns the path of this file; `undefined` in an ES module, where webpack says that there is one. */
function ownFile(): string | undefined {
  try {
    return __filename;
  } catch {
    return undefined;
  }
}

async function importFirst(files: readonly string[], name: string): Promise<Module | undefined> {
  for (const from of files) {
    try {
      const require = requireFrom(from);
      const found = require.resolve(name);
      return (await importPackage(name, pathToFileURL(found).href)) ?? (require(found) as Module);
    } catch (error) {
      // Some packages have exports for `import` only, which `require` does not find.
      if ((error as { code?: unknown }).code === "ERR_PACKAGE_PATH_NOT_EXPORTED") return importFrom(from, name);
      if (!isMissing(error, name)) throw error;
    }
  }
  return undefined;
}

function isMissing(error: unknown, name: string): boolean {
  const { code, message } = error as { code?: unknown; message?: unknown };
  const missing = code === "ERR_MODULE_NOT_FOUND" || code === "MODULE_NOT_FOUND";
  return missing && typeof message === "string" && message.includes(`'${name}'`);
}
