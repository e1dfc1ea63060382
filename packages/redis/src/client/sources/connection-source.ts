import type { Address } from "@dlock/core/adapter";
import type { SocketObserver } from "../sockets/guarded-socket.js";
import { ClusterClient } from "../cluster/cluster-client.js";
import { Connection } from "../driver/connection.js";
import type { ConnectionSource, DriverObserver } from "../driver/driver.js";
import { openPrimary } from "../sentinel/primary-connection.js";
import type { ConnectToSentinel } from "../sentinel/sentinel.js";
import { Sentinels } from "../sentinel/sentinels.js";
import { ServerClient } from "../driver/server-client.js";
import { addressOf, nameOf, type ServerName } from "../driver/server-name.js";
import type { OpenConnection } from "../driver/single-connection.js";

/** Returns a function that opens connections to the server at this address. */
export type Opener = (address: Address, observer: SocketObserver) => OpenConnection;

type SourceInfo = Pick<ConnectionSource, "driver" | "keyPrefix" | "database" | "address">;

/**
 * Translates the addresses that servers announce into addresses that the application can reach, for example through
 * NAT. Both drivers have such an option.
 */
export type AddressMap =
  | Readonly<Record<ServerName, Address>>
  | ((announced: ServerName) => Address | null | undefined);

function mapAddress(announced: Address, map: AddressMap | undefined): Address {
  const name = nameOf(announced);
  return (typeof map === "function" ? map(name) : map?.[name]) ?? announced;
}

export function serverSource(info: SourceInfo, opener: (observer: SocketObserver) => OpenConnection): ConnectionSource {
  return { ...info, open: (observer) => new ServerClient(info.address, opener(observer), observer) };
}

export function clusterSource(
  info: SourceInfo,
  seedNodes: () => Promise<readonly Address[]>,
  opener: Opener,
  map?: AddressMap,
): ConnectionSource {
  return {
    ...info,
    open(observer) {
      const createConnection = (server: ServerName, announced: boolean) => {
        const address = addressOf(server);
        return new Connection(
          server,
          opener(announced ? mapAddress(address, map) : address, observer),
          {},
          info.database,
        );
      };
      return new ClusterClient(async () => (await seedNodes()).map(nameOf), createConnection, observer);
    },
  };
}

/** The sentinels that monitor the primary called `name`. */
export interface SentinelGroup {
  readonly name: string;
  readonly sentinels: readonly Address[];
  readonly sentinelOpener: Opener;
}

/** Creates the connection source for a primary that is discovered through Sentinel. */
export function sentinelSource(
  info: SourceInfo,
  { name, sentinels, sentinelOpener }: SentinelGroup,
  opener: Opener,
  map?: AddressMap,
): ConnectionSource {
  // All clients of a provider share the subscriptions, and the provider closes its clients together.
  let shared: Sentinels | undefined;
  const watchSentinels = (observer: DriverObserver): Sentinels => {
    const connectTo = (sentinel: Address): ConnectToSentinel => {
      // The map may be a function, which is called for each connection.
      const open: OpenConnection = (events) => sentinelOpener(mapAddress(sentinel, map), observer)(events);
      return (listener) => new Connection(nameOf(sentinel), open, listener);
    };
    return new Sentinels(name, sentinels, connectTo, (message) => observer.failoversUnwatched(message));
  };
  return {
    ...info,
    open(observer) {
      shared ??= watchSentinels(observer);
      const group = shared;
      const locate = (announced: Address) => mapAddress(announced, map);
      const open: OpenConnection = (events) =>
        openPrimary(group, locate, (primary) => opener(primary, observer), events);
      return new ServerClient(info.address, open, observer, group);
    },
  };
}
