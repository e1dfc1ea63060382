import { LockConfigError } from "@dlock/core";
import type { Address } from "@dlock/core/adapter";
import {
  type AddressMap,
  clusterSource,
  type Opener,
  sentinelSource,
  serverSource,
} from "../driver/connection-source.js";
import type { ConnectionSource } from "../driver/driver.js";
import { nameOf } from "../driver/server-name.js";
import { loadNodeRedis, newClient } from "./new-client.js";
import type { ClientOptions, NodeRedisClient } from "./node-redis-client.js";
import { nodeRedisOpener } from "./node-redis-connection.js";

/** The options of a client for a cluster or behind Sentinel that are used here. */
interface GroupOptions {
  readonly keyPrefix?: string;
  readonly nodeAddressMap?: AddressMap;
  /** Only a cluster has them. */
  readonly rootNodes?: readonly (ClientOptions & { readonly url?: string })[];
  readonly defaults?: ClientOptions;
  /** Behind Sentinel. */
  readonly name?: string;
  readonly sentinelRootNodes?: readonly Address[];
  readonly nodeClientOptions?: ClientOptions;
  readonly sentinelClientOptions?: ClientOptions;
}

/**
 * Returns the source for connections like those of a client of node-redis, which itself is never used. Throws `LockConfigError` for a client
 * whose connections could not hold locks.
 */
export function nodeRedisSource(client: object): ConnectionSource {
  if (!("destroy" in client)) throw refused("of version 5 or later");
  if ("totalClients" in client) throw refused("made by createClient, not a pool: dlock opens its own connections");
  if ("options" in client) return lentServer(client as NodeRedisClient);
  const { rootNodes, defaults = {}, sentinelRootNodes, nodeClientOptions = {}, ...options } = optionsOf(client);
  const { keyPrefix = "", name = "", sentinelClientOptions = {}, nodeAddressMap } = options;
  loadNodeRedis();
  const openerWith =
    (given: ClientOptions): Opener =>
    ({ host, port }, watch) =>
      nodeRedisOpener(newClient, () => ({ ...given, socket: { ...given.socket, host, port } }), watch);
  const place = { driver: "node-redis", keyPrefix } as const;
  if (rootNodes) {
    const hosts = rootNodes.map(hostOf);
    const address = hosts.map(nameOf).join();
    return clusterSource(
      // Whatever `defaults` say: all releases have their locks there.
      { ...place, database: 0, address },
      async () => hosts,
      openerWith(defaults),
      nodeAddressMap,
    );
  }
  if (!sentinelRootNodes) throw refused("for a server, a cluster or Sentinel");
  const { database = 0, username = "" } = nodeClientOptions;
  const address = `${username}@${name} of ${sentinelRootNodes.map(nameOf).join()}`;
  const group = { name, sentinels: sentinelRootNodes, toSentinel: openerWith(sentinelClientOptions) };
  return sentinelSource({ ...place, database, address }, group, openerWith(nodeClientOptions), nodeAddressMap);
}

function lentServer(client: NodeRedisClient): ConnectionSource {
  const { options = {} } = client;
  if (options.readonly) throw refused("that talks to the primary, not to a replica");
  const { host = "localhost", port = 6_379, path = `${host}:${port}` } = options.socket ?? {};
  const place = {
    driver: "node-redis",
    keyPrefix: options.keyPrefix ?? "",
    database: options.database ?? 0,
    address: `${options.username ?? ""}@${path}`,
  } as const;
  return serverSource(place, (watch) =>
    nodeRedisOpener(
      (like) => client.duplicate(like),
      () => options,
      watch,
    ),
  );
}

function hostOf({ url, socket }: NonNullable<GroupOptions["rootNodes"]>[number]): Address {
  if (url === undefined) return { host: socket?.host ?? "localhost", port: socket?.port ?? 6_379 };
  const { hostname, port } = new URL(url);
  return { host: hostname.replaceAll(/[[\]]/g, ""), port: Number(port || 6_379) };
}

/**
 * Only `duplicate` shows the options of such a client: it hands them to the constructor of the client. Undocumented. Seen in 5.8 to 6.4 for clusters, and in 6.0 to
 * 6.4 for Sentinel.
 */
function optionsOf(client: object): GroupOptions {
  if (!("duplicate" in client)) {
    throw refused(
      "of version 6 or later, or a URL, redis+sentinel://…: an older client for Sentinel does not show its options",
    );
  }
  class Options {
    constructor(options: object) {
      Object.assign(this, options);
    }
  }
  const like = Object.create(Object.create(client, { constructor: { value: Options } })) as {
    duplicate(): GroupOptions;
  };
  return like.duplicate();
}

function refused(wanted: string): LockConfigError {
  return new LockConfigError("client", "a client of node-redis", `one ${wanted}`);
}
