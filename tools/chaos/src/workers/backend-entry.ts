import { createRequire } from "node:module";
import { createLocks, type Locks, type LockProvider, type LocksOptions } from "@dlock/core";
import type { ProviderEntry } from "@dlock/core/adapter";
import { type LentPool, openPool } from "./application-pool.js";

/** The backend that keeps the locks: an entry of a configuration, the same for an earlier release, or a pool of the application. */
export type BackendEntry = ProviderEntry | ReleasedEntry | PoolEntry;

interface ReleasedEntry {
  readonly url?: undefined;
  /** `core`: the path of `@dlock/core` of that release. */
  readonly released: { readonly core: string; readonly entry: ProviderEntry };
}

interface PoolEntry {
  readonly url?: undefined;
  readonly pool: LentPool;
}

/** Locks that were opened, and a function that closes them and their provider. */
export interface Opened {
  readonly locks: Locks;
  /** Keeps every connection of the application's pool busy for `ms`, if there is such a pool. */
  readonly fill?: (ms: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Opens locks for an entry. With `instead` they use that provider. */
export async function openLocks(
  entry: BackendEntry,
  given: LocksOptions = {},
  instead?: LockProvider,
): Promise<Opened> {
  // Faults cause warnings, which would hide the results of the run.
  const options = { ...given, on: { warning() {} } };
  if (instead) return around(await createLocks(instead, options), instead);
  if (entry.url !== undefined) return around(await createLocks(entry, options));
  if ("released" in entry) {
    const old = createRequire(import.meta.url)(entry.released.core) as { readonly createLocks: typeof createLocks };
    return around(await old.createLocks(entry.released.entry, options));
  }
  const pool = await openPool(entry.pool);
  return { ...around(await createLocks(pool.provider, options), pool), fill: pool.fill };
}

function around(locks: Locks, owned?: Pick<LockProvider, "close">): Opened {
  const close = async (): Promise<void> => {
    await locks.close();
    await owned?.close?.();
  };
  return { locks, close };
}
