import {
  checkOneOf,
  decodeUrlPart,
  formatAddress,
  parseAddresses,
  type Password,
  refuseUrl,
  secretOf,
  splitUrl,
  takePassword,
} from "@dlock/core/adapter";
import { requestedTls } from "@dlock/core/tls";
import {
  type ClientLibrary,
  createSource,
  type DeploymentAddress,
  notInstalledError,
  type User,
} from "../client/sources/client-library.js";
import type { ConnectionSource } from "../client/driver/driver.js";
import { driverNames, refuseClient } from "../client/driver/redis-client.js";
import type { RedisServer } from "./redis-server.js";
import { loadInstalledModule, isIncluded } from "../client/driver/driver-modules.js";
import { ioredisLibrary, iovalkeyLibrary } from "../client/ioredis/ioredis-library.js";
import { nodeRedisLibrary } from "../client/node-redis/node-redis-library.js";

const libraries: readonly ClientLibrary[] = [ioredisLibrary, nodeRedisLibrary, iovalkeyLibrary];

/**
 * Returns the library that the option or the URL names. Otherwise it prefers a library that an entry point has imported,
 * then ioredis, then node-redis, then iovalkey. Throws `LockConfigError` for an unknown name, or if none is installed.
 */
function libraryFor(server: RedisServer, driverInUrl: string | undefined): ClientLibrary {
  const { driver: name = driverInUrl } = server;
  const requestedName = name === undefined ? undefined : checkOneOf("driver", name, driverNames);
  const found =
    libraries.find((library) => library.name === requestedName) ??
    libraries.find(({ packages }) => isIncluded(packages)) ??
    libraries.find(({ packages }) => loadInstalledModule(packages) !== undefined);
  if (found === undefined) throw notInstalledError("ioredis", "ioredis", "No Redis driver found");
  return found;
}

const acceptedUrls =
  "redis://[user:password@]host[:port][/db], rediss://…, redis+sentinel://host[:port],…/master[/db], redis+cluster://host[:port],…[/db] or redis+quorum://host[:port],…[/db]";
const quorumScheme = "redis+quorum";
const defaultPort = 6_379;
const sentinelPort = 26_379;

interface UrlParts {
  readonly scheme: string;
  readonly user: User;
  readonly hosts: string;
  readonly path: readonly string[];
  readonly query: Readonly<Record<string, string>>;
}

/**
 * Returns the connection source for a URL, and the remaining query parameters. Throws `LockConfigError` for an invalid
 * URL.
 */
export function parseUrl(server: RedisServer): { readonly source: ConnectionSource; readonly query: object } {
  const { address, driver, query } = parseDeployment(server);
  return { source: createSource(libraryFor(server, driver), address), query };
}

/** Parses a URL without loading a client library. Throws `LockConfigError` for an invalid URL. */
export function parseDeployment(server: RedisServer): {
  readonly address: DeploymentAddress;
  readonly driver: string | undefined;
  readonly query: object;
} {
  const { url } = server;
  const { scheme, user, hosts, path, query } = splitServerUrl(server);
  const { tls: wantsTls, driver, ...options } = query;
  const tls = requestedTls(url, wantsTls, server.tls, scheme === "rediss");
  return { address: { ...parseTopology(), user, tls }, driver, query: options };

  function parseTopology(): Omit<DeploymentAddress, "user" | "tls"> {
    switch (scheme) {
      case "redis":
      case "rediss": {
        const servers = parseAddresses(hosts, defaultPort, url, acceptedUrls);
        if (servers.length > 1) {
          refuseUrl(url, "one host; redis+sentinel:, redis+cluster: and redis+quorum: take several");
        }
        return { kind: "server", hosts: servers, database: database(url, path) };
      }
      case "redis+sentinel": {
        const [primary, ...rest] = path;
        if (primary === undefined) {
          return refuseUrl(url, "the name of the primary after the sentinels: redis+sentinel://host/name");
        }
        const sentinels = parseAddresses(hosts, sentinelPort, url, acceptedUrls);
        const sentinelUser = sentinelUserOf(server);
        return { kind: "sentinel", hosts: sentinels, primary, sentinelUser, database: database(url, rest) };
      }
      case "redis+cluster":
        return {
          kind: "cluster",
          hosts: parseAddresses(hosts, defaultPort, url, acceptedUrls),
          database: database(url, path),
        };
      case quorumScheme:
        return refuseUrl(url, "a single deployment; pass a redis+quorum: URL to redisQuorum()");
      default:
        return refuseUrl(url, acceptedUrls);
    }
  }
}

function sentinelUserOf({ sentinelUsername: username, sentinelPassword: password }: RedisServer): User {
  const isLiteral = password === undefined || typeof password === "string";
  return { username, password: isLiteral ? password : secretOf("sentinelPassword", password) };
}

export interface NamedSource {
  /** Host and port. */
  readonly name: string;
  readonly source: ConnectionSource;
}

/**
 * Returns a connection source for each server in a `redis+quorum:` URL, and the remaining query parameters. Throws
 * `LockConfigError` for an invalid URL.
 */
export function parseQuorumUrl(server: RedisServer): {
  readonly servers: readonly NamedSource[];
  readonly query: object;
} {
  const { url } = server;
  const { scheme, user, hosts, path, query } = splitServerUrl(server);
  if (scheme !== quorumScheme) refuseUrl(url, acceptedUrls);
  const { tls: wantsTls, driver, ...options } = query;
  const tls = requestedTls(url, wantsTls, server.tls);
  const shared = { kind: "server", database: database(url, path), user, tls } as const;
  const members = new Map(
    parseAddresses(hosts, defaultPort, url, acceptedUrls).map((address) => [formatAddress(address), address]),
  );
  // An even number is accepted, although four servers tolerate no more failures than three.
  if (members.size < 3) refuseUrl(url, "three different servers or more, ideally five");
  const library = libraryFor(server, driver);
  const servers = [...members].map(([name, host]) => ({
    name,
    source: createSource(library, { ...shared, hosts: [host] }),
  }));
  return { servers, query: options };
}

export function isQuorumUrl(url: unknown): boolean {
  return typeof url === "string" && url.toLowerCase().startsWith(`${quorumScheme}:`);
}

function splitServerUrl(server: { readonly url: unknown } & Password): UrlParts {
  refuseClient("url", server.url, "redisProvider(client)");
  const { url, password: secret } = takePassword(server.url, server);
  if (typeof url !== "string") return refuseUrl(url, acceptedUrls);
  const { address, query } = splitUrl(url);
  const [, scheme, authority = "", path = ""] = /^([a-z][a-z\d+.-]*):\/\/([^/]*)(?:\/(.*))?$/is.exec(address) ?? [];
  if (scheme === undefined) return refuseUrl(url, acceptedUrls);
  if (path.includes("@")) return refuseUrl(url, "an @ behind the hosts written as %40");
  const at = authority.lastIndexOf("@");
  const [, user = "", password] = /^([^:]*)(?::(.*))?$/s.exec(authority.slice(0, Math.max(at, 0))) ?? [];
  const username = user === "" ? undefined : decodeUrlPart(url, user);
  const segments = path === "" ? [] : path.split("/").map((segment) => decodeUrlPart(url, segment));
  return {
    // Valkey speaks the same protocol.
    scheme: scheme.toLowerCase().replace(/^valkey/, "redis"),
    user: { username, password: secret ?? (password === undefined ? undefined : decodeUrlPart(url, password)) },
    hosts: authority.slice(at + 1),
    path: segments,
    query,
  };
}

function database(url: unknown, path: readonly string[]): number {
  const [db = "0", ...rest] = path;
  if (rest.length > 0 || !/^\d{1,5}$/.test(db)) refuseUrl(url, "the number of a database at its end, or nothing");
  return Number(db);
}
