import { LockConfigError } from "@dlock/core";
import type { Address } from "@dlock/core/adapter";
import type { Cluster, ClusterOptions, Redis, RedisOptions as DriverOptions } from "ioredis";
import { clusterSource, type Opener, sentinelSource, serverSource } from "../sources/connection-source.js";
import type { ConnectionSource } from "../driver/driver.js";
import type { IoredisClient } from "../driver/redis-client.js";
import { nameOf } from "../driver/server-name.js";
import { type ClientOptions, ioredisOpener } from "./ioredis-connection.js";
import { selectedDatabase } from "./selected-database.js";
import { NullConnector, resolveSeedNodes } from "./seed-nodes.js";

/**
 * Creates a connection source with the settings of the application's ioredis client. No command is ever sent through
 * that client. Throws `LockConfigError` if its settings are unsuitable for locks.
 */
export function ioredisSource(client: IoredisClient): ConnectionSource {
  const options = client.options as DriverOptions & ClusterOptions;
  // `instanceof` would fail for a client from another copy of ioredis.
  if ("isCluster" in client && client.isCluster === true) return sourceFromClusterClient(client as unknown as Cluster);
  // Only ioredis 4 and older have this option, and they queue commands differently.
  if ("dropBufferSupport" in options) {
    throw unsupportedClientError(
      "version 5 or 6. To keep yours, pass { url } and run: npm install @redis/client@latest",
    );
  }
  if (options.monitor === true) throw unsupportedClientError("a client without the option monitor");
  const { role = "master" } = options;
  if (options.readOnly === true || role !== "master") {
    throw unsupportedClientError("a client that connects to the primary, not to a replica");
  }
  return sourceFromServerClient(client as unknown as Redis);
}

function sourceFromServerClient(client: Redis): ConnectionSource {
  const { sentinels, path, host = "localhost", port = 6_379, name = "", username, Connector } = client.options;
  // Read the options on every connect, because the application may have rotated its credentials.
  const openerWith =
    (options: () => ClientOptions): Opener =>
    (address, observer) =>
      ioredisOpener(
        (overrides) => client.duplicate(overrides),
        () => ({ ...options(), ...address }),
        observer,
      );
  const info = {
    driver: "ioredis",
    keyPrefix: decodeKeyPrefix(client.options.keyPrefix),
    database: selectedDatabase(client),
  } as const;
  const user = username ?? "";
  if (!sentinels || Connector) {
    const opener = openerWith(() => client.options);
    return serverSource({ ...info, address: `${user}@${path ?? `${host}:${port}`}` }, (observer) =>
      opener({ host, port }, observer),
    );
  }
  const hosts = sentinels.map(({ host: sentinel = "localhost", port: sentinelPort = 26_379 }) => ({
    host: sentinel,
    port: Number(sentinelPort),
  }));
  // We do the Sentinel discovery ourselves. Without `sentinels`, ioredis connects directly to the given address.
  const direct = { sentinels: undefined, path: undefined };
  const primaryOpener = openerWith(({ enableTLSForSentinelMode, tls } = client.options) => ({
    ...direct,
    tls: enableTLSForSentinelMode ? tls : undefined,
  }));
  const sentinelOpener = openerWith(({ sentinelUsername, sentinelPassword, sentinelTLS } = client.options) => ({
    ...direct,
    username: sentinelUsername,
    password: sentinelPassword,
    tls: sentinelTLS,
    connectionName: undefined,
    // Each sentinel may use a different address family.
    family: 0,
  }));
  const address = `${user}@${name} of ${hosts.map(nameOf).join()}`;
  return sentinelSource(
    { ...info, address },
    { name, sentinels: hosts, sentinelOpener },
    primaryOpener,
    client.options.natMap,
  );
}

function sourceFromClusterClient(client: Cluster): ConnectionSource {
  const { keyPrefix, redisOptions, natMap } = client.options;
  const info = {
    driver: "ioredis",
    keyPrefix: decodeKeyPrefix(keyPrefix || redisOptions?.keyPrefix),
    database: Number(redisOptions?.db ?? 0),
    address: "",
  } as const;
  let lastSeedNodes: readonly Redis[] = [];
  // This runs on every connect, because credentials and DNS records may have changed.
  const seedNodes = async () => {
    const nodes = resolveSeedNodes(client);
    lastSeedNodes = lastSeedNodes.length === 0 ? await nodes : await nodes.catch(() => lastSeedNodes);
    return lastSeedNodes;
  };
  const opener: Opener = (address, observer) => async (events) => {
    const nodes = await seedNodes();
    const seedNode = nodes.find((node) => nameOf(addressOf(node)) === nameOf(address));
    const [template = seedNode] = nodes;
    if (template === undefined) throw new Error("the cluster client has no seed nodes");
    // Without these, `duplicate` would inherit the credentials of the template node.
    const noCredentials = { username: undefined, password: undefined };
    const options = { ...noCredentials, ...client.options.redisOptions, ...nodeOptionsOf(seedNode), ...address };
    return ioredisOpener(
      (overrides) => template.duplicate(overrides),
      () => options,
      observer,
    )(events);
  };
  return clusterSource(info, async () => (await seedNodes()).map(addressOf), opener, natMap);
}

/** Returns the options that were set for this seed node alone. They override `redisOptions`. */
function nodeOptionsOf(node: Redis | undefined): ClientOptions {
  const { username, password, tls, Connector } = node?.options ?? {};
  const options = {
    username,
    password,
    tls,
    Connector: (Connector as unknown) === NullConnector ? undefined : Connector,
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value != null));
}

function addressOf({ options: { host = "localhost", port = 6_379 } }: Redis): Address {
  return { host, port: Number(port) };
}

/** ioredis also allows a Buffer as `keyPrefix`. We accept it if it is valid UTF-8. */
function decodeKeyPrefix(keyPrefix: unknown = ""): string {
  const text = keyPrefix instanceof Uint8Array ? Buffer.from(keyPrefix).toString() : keyPrefix;
  const isLossless = text === keyPrefix || Buffer.from(String(text)).equals(keyPrefix as Uint8Array);
  if (typeof text === "string" && isLossless) return text;
  throw new LockConfigError("keyPrefix", keyPrefix, "a string");
}

function unsupportedClientError(requirement: string): LockConfigError {
  return new LockConfigError("client", "a client of ioredis", requirement);
}
