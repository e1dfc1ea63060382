import type { Address } from "@dlock/core/adapter";
import { announcedAddressError } from "../errors/lock-error.js";
import type { SocketObserver } from "../sockets/guarded-socket.js";
import { ClusterClient } from "./cluster-client.js";
import { Connection } from "./connection.js";
import type { ConnectionSource } from "./driver.js";
import { Sentinels } from "./sentinels.js";
import { ServerClient } from "./server-client.js";
import { addressOf, nameOf, type ServerName } from "./server-name.js";
import type { OpenConnection } from "./single-connection.js";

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

/** Creates the connection source for a standalone server. */
export function serverSource(info: SourceInfo, opener: (observer: SocketObserver) => OpenConnection): ConnectionSource {
  return { ...info, open: (observer) => new ServerClient(info.address, opener(observer), observer) };
}

/** Creates the connection source for a cluster. */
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
  return {
    ...info,
    open(observer) {
      const group = new Sentinels(name, sentinels, (sentinel) => {
        return new Connection(nameOf(sentinel), sentinelOpener(mapAddress(sentinel, map), observer));
      });
      const openPrimary: OpenConnection = async (events) => {
        const primary = mapAddress(await group.findPrimary(), map);
        const connection = await opener(primary, observer)(events);
        const connect = connection.connect.bind(connection);
        connection.connect = () =>
          connect().catch((error: unknown) => {
            throw announcedAddressError(nameOf(primary), "the sentinels name", error);
          });
        return connection;
      };
      return new ServerClient(info.address, openPrimary, observer, () => group.rotate());
    },
  };
}
