import { withPath } from "../config/config-path.js";
import type { BackendConfig, Config } from "../config/config.js";
import { loadConfig } from "../config/load-config.js";
import type { LockProvider, ProviderContext } from "../contract/provider.js";
import { ConfiguredBackends } from "./configured-backends.js";

/**
 * The ways to name a backend for `createLocks`: a URL, the path of a configuration file, a provider, an entry, or a
 * configuration.
 */
export type BackendSource = string | { readonly href: string } | LockProvider | BackendConfig | Config;

/** The providers of a configuration. */
export interface OpenProviders {
  /** One for each URL that is in use, also in a quorum or a migration. Its name is that URL without credentials and query. */
  readonly providers: readonly { readonly name: string; readonly provider: LockProvider }[];
  /** Closes all of them. */
  readonly close: () => Promise<void>;
}

/** Opens the providers that `createLocks` would open for `where`, for tools that look at each of them. Connects to none. Rejects with `LockConfigError`. */
export function openProviders(
  where: Exclude<BackendSource, LockProvider> | undefined,
  context: ProviderContext,
): Promise<OpenProviders> {
  return withBackends(where, context, true, async (backends) => {
    await backends.routed();
    return { providers: backends.opened, close: () => backends.close() };
  });
}

/**
 * Loads the configuration that `where` names; without it that of DLOCK_URL, of DLOCK_CONFIG or of the nearest
 * configuration file. Settles as `open` does, and closes what that has opened if it rejects. `isStrict`: a backend that
 * falls short of its own requirements is refused.
 */
export async function withBackends<Result>(
  where: Exclude<BackendSource, LockProvider> | undefined,
  context: ProviderContext,
  isStrict: boolean,
  open: (backends: ConfiguredBackends) => Promise<Result>,
): Promise<Result> {
  const loaded = await loadConfig(where, context);
  const backends = new ConfiguredBackends(loaded, context, isStrict);
  try {
    return await withPath(loaded.place, () => open(backends));
  } catch (error) {
    await backends.close().catch(() => {}); // the first error says more
    throw error;
  }
}

/** Opens the backend that `where` names. `close` closes what this opened, never a provider that the caller passed. */
export async function openBackend(
  where: BackendSource | undefined,
  context: ProviderContext,
): Promise<{ readonly provider: LockProvider; readonly close: () => Promise<void> }> {
  if (isProvider(where)) return { provider: where, close: async () => {} };
  return withBackends(where, context, true, async (backends) => ({
    provider: await backends.routed(),
    close: () => backends.close(),
  }));
}

export function isProvider(where: unknown): where is LockProvider {
  return typeof where === "object" && where !== null && "claim" in where && typeof where.claim === "function";
}
