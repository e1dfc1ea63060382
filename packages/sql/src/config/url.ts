import { LockConfigError } from "@dlock/core";
import { checkFields, refuseUrl, splitUrl } from "@dlock/core/adapter";
import type { UrlRules } from "../families/contract/driver/url-rules.js";
import { optionFields } from "./options.js";
import { families } from "../client/families.js";

/** The parts of a URL: a file or a server, and options of dlock in `query`. */
export type ParsedUrl = { readonly query: Readonly<Record<string, unknown>> } & (
  | { readonly filename: string }
  | { readonly url: string }
);

const accepted =
  "sqlite:./locks.db, sqlite:///path/to/locks.db, postgres://[user:password@]host[:port]/database, mysql://… or mariadb://…";
/** Parameters for Prisma and old drivers, with which an application may share the URL. They are ignored. */
const ignored = [
  "pgbouncer",
  "connection_limit",
  "pool_timeout",
  "socket_timeout",
  "statement_cache_size",
  "max_connection_lifetime",
  "max_idle_connection_lifetime",
  "single_use_connections",
  // dlock needs UTF-8 and UTC, and sets them itself.
  "charset",
  "timezone",
  "supa",
  "workaround",
  "reconnect",
  "keepalives",
  "keepalives_idle",
  "keepalives_interval",
  "keepalives_count",
];
/** Parameters that would mean something else here, and what to write instead. */
const refused: Readonly<Record<string, string>> = {
  uselibpqcompat:
    "no uselibpqcompat: with it, require verifies nothing, which is sslmode=no-verify here; verify-full verifies the server",
  target_session_attrs: "no target_session_attrs: name the host of the primary",
};
/** Takes a URL apart. Throws `LockConfigError` for one that names no database, or has parameters that nobody knows. */
export function parseUrl(url: string): ParsedUrl {
  const [scheme] = /^[a-z][a-z\d+.-]*(?=:)/i.exec(url) ?? [];
  if (scheme?.toLowerCase() === "sqlite") return sqliteFile(url);
  const family = Object.values(families).find(({ urls }) => urls.schemes.includes(scheme?.toLowerCase() ?? ""));
  if (family === undefined) return refuseUrl(url, accepted);
  return server(url, family.urls);
}

function server(url: string, { parameters, standardize }: UrlRules): ParsedUrl {
  const { address: place, query } = splitUrl(url);
  // If the query names a socket, tools leave the host out.
  const address =
    query["host"] || query["socketPath"] || query["socket"]
      ? place.replace(/^([^:]*:\/\/(?:[^/]*@)?)(?=\/)/, "$1localhost")
      : place;
  if (address.includes("#")) return refuseUrl(url, "a # written as %23");
  const [, hosts = ""] = /^[^:]*:\/\/(?:[^/]*@)?([^/]*)/.exec(address) ?? [];
  // A path names the folder of a socket, and may have a comma.
  if (hosts.includes(",") || /^[^/]*,/.test(query["host"] ?? "")) {
    return refuseUrl(url, "one host: dlock does not choose among several");
  }
  if (!URL.canParse(address) || !address.includes("://")) return refuseUrl(url, accepted);
  decode(url, url);
  if (!/^\/[^/@]+$/.test(new URL(address).pathname)) {
    return refuseUrl(url, "the name of a database at its end: …//host/database");
  }
  for (const name of ignored) delete query[name];
  for (const [name, instead] of Object.entries(refused)) {
    if (name in query) throw new LockConfigError("url", name, instead);
  }
  standardize(query);
  checkFields("url", query, [...optionFields, ...parameters]);
  const drivers = new URLSearchParams(Object.entries(query).filter(([name]) => parameters.includes(name)));
  const options = Object.entries(query).filter(([name]) => !parameters.includes(name));
  return {
    url: drivers.size > 0 ? `${address}?${drivers.toString()}` : address,
    query: Object.fromEntries(options.map(([name, value]) => [name, optionOf(name, value)])),
  };
}

/**
 * Returns the value of an option, which is text in a query. Text that makes no sense stays as it is: whoever checks the option refuses it
 * by name.
 */
function optionOf(name: string, value: string): unknown {
  if (name === "connections" && /^\d+$/.test(value)) return Number(value);
  if ((name === "notify" || name === "queue") && (value === "true" || value === "false")) return value === "true";
  return value;
}

function sqliteFile(url: string): ParsedUrl {
  const { address, query } = splitUrl(url);
  const path = address.slice("sqlite:".length);
  const filename = decode(path.startsWith("///") ? path.slice(2) : path, url);
  if (filename === "" || filename === ":memory:") {
    return refuseUrl(url, `${accepted}: nobody else would see locks in memory (memory: is for that)`);
  }
  if (filename.startsWith("//")) return refuseUrl(url, `${accepted}: a file has no host`);
  return { filename, query };
}

function decode(path: string, url: string): string {
  try {
    return decodeURIComponent(path);
  } catch (error) {
    // The message of the cause says no more than that.
    throw new LockConfigError("url", url, "UTF-8 in which a % is written as %25", undefined, error);
  }
}
