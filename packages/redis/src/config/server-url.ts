import {
  decodeUrlPart,
  formatAddress,
  mergeOptions,
  parseAddresses,
  type Password,
  refuseUrl,
  secretOf,
  splitUrl,
  takePassword,
} from "@dlock/core/adapter";
import { requestedTls } from "@dlock/core/tls";
import { type DeploymentAddress, sourceOf, type User } from "../client/driver/client-library.js";
import type { ConnectionSource } from "../client/driver/driver.js";
import { refuseClient } from "../client/driver/redis-client.js";
import { libraryFor } from "./driver-choice.js";
import type { RedisServer } from "./redis-server.js";

const accepted =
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

/** Returns the source for the deployment that a URL names, and the other options in its query. Throws as `deploymentAt` does. */
export function parseUrl(server: RedisServer): { readonly source: ConnectionSource; readonly query: object } {
  const { address, driver, query } = deploymentAt(server);
  return { source: sourceOf(libraryNamed(driver, server), address), query };
}

/** Returns the deployment that a URL names, and what else its query says. Throws `LockConfigError` for a URL that is not accepted. */
export function deploymentAt(server: RedisServer): {
  readonly address: DeploymentAddress;
  readonly driver: string | undefined;
  readonly query: object;
} {
  const { url } = server;
  const { scheme, user, hosts, path, query } = splitServerUrl(server);
  const { tls: wantsTls, driver, ...options } = query;
  const tls = requestedTls(url, wantsTls, server.tls, scheme === "rediss");
  return { address: { ...placeOf(), user, tls }, driver, query: options };

  function placeOf(): Omit<DeploymentAddress, "user" | "tls"> {
    switch (scheme) {
      case "redis":
      case "rediss": {
        const servers = parseAddresses(hosts, defaultPort, url, accepted);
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
        const sentinels = parseAddresses(hosts, sentinelPort, url, accepted);
        const sentinelUser = sentinelUserOf(server);
        return { kind: "sentinel", hosts: sentinels, primary, sentinelUser, database: database(url, rest) };
      }
      case "redis+cluster":
        return {
          kind: "cluster",
          hosts: parseAddresses(hosts, defaultPort, url, accepted),
          database: database(url, path),
        };
      case quorumScheme:
        return refuseUrl(url, "one deployment; several servers of one rank are redisQuorum's");
      default:
        return refuseUrl(url, accepted);
    }
  }
}

function sentinelUserOf({ sentinelUsername: username, sentinelPassword: password }: RedisServer): User {
  const isText = password === undefined || typeof password === "string";
  return { username, password: isText ? password : secretOf("sentinelPassword", password) };
}

/** `said`: the driver in the query of the URL. */
function libraryNamed(said: string | undefined, { driver }: RedisServer): ReturnType<typeof libraryFor> {
  return libraryFor(mergeOptions(said === undefined ? {} : { driver: said }, { driver })["driver"]);
}

/** One server of a quorum. */
export interface NamedSource {
  /** Host and port. */
  readonly name: string;
  readonly source: ConnectionSource;
}

/**
 * Returns a source for each server that a `redis+quorum:` URL names, and the other options in its query. Throws `LockConfigError` for a URL
 * that is not accepted.
 */
export function parseQuorumUrl(server: RedisServer): {
  readonly servers: readonly NamedSource[];
  readonly query: object;
} {
  const { url } = server;
  const { scheme, user, hosts, path, query } = splitServerUrl(server);
  if (scheme !== quorumScheme) refuseUrl(url, accepted);
  const { tls: wantsTls, driver, ...options } = query;
  const tls = requestedTls(url, wantsTls, server.tls);
  const place = { kind: "server", database: database(url, path), user, tls } as const;
  const members = new Map(
    parseAddresses(hosts, defaultPort, url, accepted).map((address) => [formatAddress(address), address]),
  );
  // An even number is accepted, although four servers tolerate no more failures than three.
  if (members.size < 3) refuseUrl(url, "three different servers or more, five for best");
  const library = libraryNamed(driver, server);
  const servers = [...members].map(([name, host]) => ({
    name,
    source: sourceOf(library, { ...place, hosts: [host] }),
  }));
  return { servers, query: options };
}

/** True if the scheme is `redis+quorum:`. */
export function isQuorumUrl(url: unknown): boolean {
  return typeof url === "string" && url.toLowerCase().startsWith(`${quorumScheme}:`);
}

function splitServerUrl(server: { readonly url: unknown } & Password): UrlParts {
  refuseClient("url", server.url, "redisProvider(client)");
  const { url, password: secret } = takePassword(server.url, server);
  if (typeof url !== "string") return refuseUrl(url, accepted);
  const { address, query } = splitUrl(url);
  const [, scheme, authority = "", path = ""] = /^([a-z][a-z\d+.-]*):\/\/([^/]*)(?:\/(.*))?$/is.exec(address) ?? [];
  if (scheme === undefined) return refuseUrl(url, accepted);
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
