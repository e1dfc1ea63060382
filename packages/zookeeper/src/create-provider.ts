import {
  checkFields,
  durationOption,
  mergeOptions,
  passwordFields,
  type ProviderContext,
  type ProviderEntry,
} from "@dlock/core/adapter";
import { openProvider } from "./lock/session-provider.js";
import { optionFields, type ZooKeeperOptions } from "./config/options.js";
import { parseUrl } from "./config/url.js";
import type { ZooKeeperProvider, ZooKeeperServer } from "./zookeeper-provider.js";

const durationFields = ["sessionTimeout", "tickTime"];

/**
 * Creates the provider for a `zookeeper:` or `zk:` URL. `createLocks` calls this for each such entry of its
 * configuration, so applications rarely need it. Options can be set in the URL's query or as fields of the entry.
 * Throws a `LockConfigError` if an option is invalid.
 */
export function createProvider(entry: ProviderEntry, context: ProviderContext): ZooKeeperProvider {
  const { url, tls, password, passwordFile, ...entryOptions } = entry;
  checkFields("entry", entryOptions, [...optionFields, "tls", ...passwordFields]);
  // `parseUrl` checks the types of the values.
  const { address, query } = parseUrl({ url, tls, password, passwordFile } as ZooKeeperServer);
  checkFields("url", query, optionFields);
  const options = mergeOptions(query, entryOptions);
  for (const field of durationFields) options[field] = durationOption(field, query, entryOptions);
  // `openProvider` checks the types of the values.
  return openProvider(address, { ...(options as ZooKeeperOptions), emit: (notice) => context.emit(notice) });
}
