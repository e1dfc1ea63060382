import { LockConfigError, type LockProvider } from "@dlock/core";
import { checkFields, mergeOptions, type ProviderContext, type ProviderEntry } from "@dlock/core/adapter";
import { withPresentNames } from "./config/former-names.js";
import { openProvider } from "./lock/open-provider.js";
import { optionFields } from "./config/redis-options.js";
import { openQuorum } from "./lock/quorum/open-quorum.js";
import { quorumFields } from "./lock/quorum/quorum-options.js";
import { quorumServerFields, type RedisServer, serverFields } from "./config/redis-server.js";
import { isQuorumUrl, parseQuorumUrl, parseUrl } from "./config/server-url.js";

/** Parameters of ioredis with which an application may share the URL. They are ignored: both families of addresses are tried. */
const ignored = ["family"];
/** Options that are numbers: a query has them as text. */
const numericFields = ["replicas", "replicaTimeout", "memberTimeout"];

/**
 * Returns the provider for a `redis:`, `rediss:`, `redis+sentinel:`, `redis+cluster:` or `redis+quorum:` URL of a configuration. Options may be
 * in its query or beside it in the entry. Throws `LockConfigError` for a URL or an option that is not accepted.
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

/** Returns the options of the query and of the entry. Only their names are checked here: their values are checked where they are used. */
function optionsOf(
  entry: ProviderEntry,
  query: object,
  fields: readonly string[],
  emit: ProviderContext["emit"],
): object {
  const own = Object.entries(withPresentNames(query, emit)).filter(([field]) => !ignored.includes(field));
  // The two others were read with the address.
  checkFields("url", Object.fromEntries(own), [...fields, "tls", "driver"]);
  const said = own.map(([field, value]) => [field, numericFields.includes(field) ? Number(value) : value]);
  const beside = Object.entries(entry).filter(([field]) => fields.includes(field));
  return { ...mergeOptions(Object.fromEntries(said), Object.fromEntries(beside)), emit };
}
