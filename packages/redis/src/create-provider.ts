import { LockConfigError, type LockProvider } from "@dlock/core";
import { checkFields, mergeOptions, type ProviderContext, type ProviderEntry } from "@dlock/core/adapter";
import { withPresentNames } from "./config/former-names.js";
import { openProvider } from "./lock/open-provider.js";
import { optionFields } from "./config/redis-options.js";
import { openQuorum } from "./lock/quorum/open-quorum.js";
import { quorumFields } from "./lock/quorum/quorum-options.js";
import { quorumServerFields, type RedisServer, serverFields } from "./config/redis-server.js";
import { isQuorumUrl, parseQuorumUrl, parseUrl } from "./config/server-url.js";

/**
 * ioredis parameters that are tolerated, so that the application can share its URL. We always try both address
 * families.
 */
const ignored = ["family"];
/** Options that must be converted from the strings in a URL's query. */
const numericFields = ["replicas", "replicaTimeout", "memberTimeout"];

/**
 * Creates the provider for a configuration entry with a `redis:`, `rediss:`, `redis+sentinel:`, `redis+cluster:` or
 * `redis+quorum:` URL. `createLocks` calls it for you. Options may be in the URL's query or in the entry. Throws
 * `LockConfigError` for an invalid URL or option.
 */
export function createProvider(given: ProviderEntry, context: ProviderContext): LockProvider {
  const emit: ProviderContext["emit"] = (notice) => context.emit(notice);
  const entry = withPresentNames(given, emit);
  if (isQuorumUrl(entry.url)) {
    const { servers, query } = parseQuorumUrl(serverOf(entry, quorumServerFields, quorumFields));
    return openQuorum(servers, optionsOf(entry, query, quorumFields, emit));
  }
  const { source, query } = parseUrl(serverOf(entry, serverFields, optionFields));
  return openProvider(source, optionsOf(entry, query, optionFields, emit));
}

function serverOf({ url, ...beside }: ProviderEntry, own: readonly string[], others: readonly string[]): RedisServer {
  checkFields("entry", beside, [...others, ...own]);
  const server = Object.fromEntries(own.filter((field) => field in beside).map((field) => [field, beside[field]]));
  const { sentinelUsername: name = "" } = server;
  if (typeof name !== "string") throw new LockConfigError("sentinelUsername", typeof name, "a string");
  return { ...server, url } as RedisServer;
}

/**
 * Merges the options from the query and the entry. Only their names are validated here, and their values are validated
 * where they are used.
 */
function optionsOf(
  entry: ProviderEntry,
  query: object,
  fields: readonly string[],
  emit: ProviderContext["emit"],
): object {
  const own = Object.entries(withPresentNames(query, emit)).filter(([field]) => !ignored.includes(field));
  // `tls` and `driver` were consumed when the URL was parsed, and are listed only for the error message.
  checkFields("url", Object.fromEntries(own), [...fields, "tls", "driver"]);
  const said = own.map(([field, value]) => [field, numericFields.includes(field) ? Number(value) : value]);
  const beside = Object.entries(entry).filter(([field]) => fields.includes(field));
  return { ...mergeOptions(Object.fromEntries(said), Object.fromEntries(beside)), emit };
}
