import { createRequire } from "node:module";
import { type Config, createLocks, type Locks, type LockProvider, type LocksOptions } from "@dlock/core";
import type { ProviderEntry } from "@dlock/core/adapter";
import { once } from "@dlock/core/recipes";
import type * as Sql from "@dlock/sql";
import { type ApplicationPoolConfig, openPool } from "./application-pool.js";

/**
 * How a worker connects: with a configuration entry, with such an entry and an earlier release, with its own pool, or
 * with a configuration of several backends.
 */
export type BackendEntry = ProviderEntry | ReleasedEntry | PoolEntry | ConfigEntry;

interface ReleasedEntry {
  readonly url?: undefined;
  /** `core` is the path of that release's `@dlock/core`. */
  readonly released: { readonly core: string; readonly entry: ProviderEntry };
}

interface PoolEntry {
  readonly url?: undefined;
  readonly pool: ApplicationPoolConfig;
}

interface ConfigEntry {
  readonly url?: undefined;
  readonly config: Config;
}

/** A `Locks` instance, and a function that closes it and its provider. */
export interface OpenedLocks {
  readonly locks: Locks;
  /** The recipe of the same release as `locks`. */
  readonly once: typeof once;
  /** Loads `@dlock/sql` of the same release as `locks`. Most workers do not need it. */
  readonly loadSql: () => Promise<typeof Sql>;
  /** Keeps every connection of the application's pool busy for `ms`. Present only if there is such a pool. */
  readonly fill?: (ms: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Opens a `Locks` instance for the entry, or on `provider` if that is given. */
export async function openLocks(
  entry: BackendEntry,
  extraOptions: LocksOptions = {},
  provider?: LockProvider,
): Promise<OpenedLocks> {
  // Discard warnings. Faults cause so many that they would bury the results.
  const options = { ...extraOptions, on: { warning() {} } };
  if (provider) return withClose(await createLocks(provider, options), provider);
  if (entry.url !== undefined) return withClose(await createLocks(entry, options));
  if ("config" in entry) return withClose(await createLocks(entry.config, options));
  if ("released" in entry) {
    const require = createRequire(entry.released.core);
    const old = require(entry.released.core) as { readonly createLocks: typeof createLocks };
    const recipes = require("@dlock/core/recipes") as { readonly once: typeof once };
    const opened = withClose(await old.createLocks(entry.released.entry, options));
    const loadSql = async () => require("@dlock/sql") as typeof Sql;
    return { ...opened, once: recipes.once, loadSql };
  }
  const pool = await openPool(entry.pool);
  return { ...withClose(await createLocks(pool.provider, options), pool), fill: pool.fill };
}

function withClose(locks: Locks, owned?: Pick<LockProvider, "close">): OpenedLocks {
  const close = async (): Promise<void> => {
    await locks.close();
    await owned?.close?.();
  };
  return { locks, once, loadSql: () => import("@dlock/sql"), close };
}
