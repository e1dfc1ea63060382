import { LockConfigError } from "@dlock/core";
import type { Address } from "@dlock/core/adapter";
import type { Cluster, ClusterOptions, Redis, RedisOptions as DriverOptions } from "ioredis";
import { clusterSource, type Opener, sentinelSource, serverSource } from "../driver/connection-source.js";
import type { ConnectionSource } from "../driver/driver.js";
import type { IoredisClient } from "../driver/redis-client.js";
import { nameOf } from "../driver/server-name.js";
import { type ClientOptions, ioredisOpener } from "./ioredis-connection.js";
import { selectedDatabase } from "./selected-database.js";
import { Nowhere, startNodesOf } from "./start-nodes.js";

/**
 * Creates a connection source with the settings of the application's ioredis client. No command is ever sent through
 * that client. Throws `LockConfigError` if its settings are unsuitable for locks.
 */
export function lentSource(client: IoredisClient): ConnectionSource {
  const options = client.options as DriverOptions & ClusterOptions;
  // `instanceof` would fail for a client from another copy of ioredis.
  if ("isCluster" in client && client.isCluster === true) return lentCluster(client as unknown as Cluster);
  // Only ioredis 4 and older have this option, and they queue commands differently.
  if ("dropBufferSupport" in options) throw refused("is of one of these versions");
  if (options.monitor === true) throw refused("does not monitor");
  const { role = "master" } = options;
  if (options.readOnly === true || role !== "master") throw refused("talks to the primary, not to a replica");
  return lentServer(client as unknown as Redis);
}

function lentServer(client: Redis): ConnectionSource {
  const { sentinels, path, host = "localhost", port = 6_379, name = "", username, Connector } = client.options;
  // Read the options on every connect, because the application may have rotated its credentials.
  const openerWith =
    (options: () => ClientOptions): Opener =>
    (address, watch) =>
      ioredisOpener(
        (like) => client.duplicate(like),
        () => ({ ...options(), ...address }),
        watch,
      );
  const place = {
    driver: "ioredis",
    keyPrefix: textOf(client.options.keyPrefix),
    database: selectedDatabase(client),
  } as const;
  const at = username ?? "";
  if (!sentinels || Connector) {
    const opener = openerWith(() => client.options);
    return serverSource({ ...place, address: `${at}@${path ?? `${host}:${port}`}` }, (watch) =>
      opener({ host, port }, watch),
    );
  }
  const hosts = sentinels.map(({ host: sentinel = "localhost", port: own = 26_379 }) => ({
    host: sentinel,
    port: Number(own),
  }));
  // We do the Sentinel discovery ourselves. Without `sentinels`, ioredis connects directly to the given address.
  const alone = { sentinels: undefined, path: undefined };
  const toPrimary = openerWith(({ enableTLSForSentinelMode, tls } = client.options) => ({
    ...alone,
    tls: enableTLSForSentinelMode ? tls : undefined,
  }));
  const toSentinel = openerWith(({ sentinelUsername, sentinelPassword, sentinelTLS } = client.options) => ({
    ...alone,
    username: sentinelUsername,
    password: sentinelPassword,
    tls: sentinelTLS,
    connectionName: undefined,
    // Each sentinel may use a different address family.
    family: 0,
  }));
  const address = `${at}@${name} of ${hosts.map(nameOf).join()}`;
  return sentinelSource(
    { ...place, address },
    { name, sentinels: hosts, toSentinel },
    toPrimary,
    client.options.natMap,
  );
}

function lentCluster(client: Cluster): ConnectionSource {
  const { keyPrefix, redisOptions, natMap } = client.options;
  const place = {
    driver: "ioredis",
    keyPrefix: textOf(keyPrefix || redisOptions?.keyPrefix),
    database: Number(redisOptions?.db ?? 0),
    address: "",
  } as const;
  let found: readonly Redis[] = [];
  // This runs on every connect, because credentials and DNS records may have changed.
  const startNodes = async () => {
    const nodes = startNodesOf(client);
    found = found.length === 0 ? await nodes : await nodes.catch(() => found);
    return found;
  };
  const opener: Opener = (address, watch) => async (events) => {
    const nodes = await startNodes();
    const own = nodes.find((node) => nameOf(addressOf(node)) === nameOf(address));
    const [model = own] = nodes;
    if (model === undefined) throw new Error("the cluster has no node to begin with");
    // Without these, `duplicate` would inherit the credentials of the template node.
    const none = { username: undefined, password: undefined };
    const options = { ...none, ...client.options.redisOptions, ...ownOptions(own), ...address };
    return ioredisOpener(
      (like) => model.duplicate(like),
      () => options,
      watch,
    )(events);
  };
  return clusterSource(place, async () => (await startNodes()).map(addressOf), opener, natMap);
}

/** Returns the options that were set for this seed node alone. They override `redisOptions`. */
function ownOptions(node: Redis | undefined): ClientOptions {
  const { username, password, tls, Connector } = node?.options ?? {};
  const own = { username, password, tls, Connector: (Connector as unknown) === Nowhere ? undefined : Connector };
  return Object.fromEntries(Object.entries(own).filter(([, value]) => value != null));
}

function addressOf({ options: { host = "localhost", port = 6_379 } }: Redis): Address {
  return { host, port: Number(port) };
}

/** ioredis also allows a Buffer as `keyPrefix`. We accept it if it is valid UTF-8. */
function textOf(keyPrefix: unknown = ""): string {
  const text = keyPrefix instanceof Uint8Array ? Buffer.from(keyPrefix).toString() : keyPrefix;
  const same = text === keyPrefix || Buffer.from(String(text)).equals(keyPrefix as Uint8Array);
  if (typeof text === "string" && same) return text;
  throw new LockConfigError("keyPrefix", keyPrefix, "text");
}

function refused(why: string): LockConfigError {
  return new LockConfigError("client", "a client of ioredis", `a client of ioredis 5 or 6 that ${why}`);
}
