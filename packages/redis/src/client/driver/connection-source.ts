import type { Address } from "@dlock/core/adapter";
import { announcedAddressError } from "../errors/lock-error.js";
import type { SocketWatch } from "../sockets/guarded-socket.js";
import { ClusterClient } from "./cluster-client.js";
import { Connection } from "./connection.js";
import type { ConnectionSource } from "./driver.js";
import { Sentinels } from "./sentinels.js";
import { ServerClient } from "./server-client.js";
import { addressOf, nameOf, type ServerName } from "./server-name.js";
import type { OpenConnection } from "./single-connection.js";

/** Returns a function that opens connections to the server at this address. */
export type Opener = (address: Address, watch: SocketWatch) => OpenConnection;

type Place = Pick<ConnectionSource, "driver" | "keyPrefix" | "database" | "address">;

/**
 * Translates the addresses that servers announce into addresses that the application can reach, for example through
 * NAT. Both drivers have such an option.
 */
export type AddressMap =
  | Readonly<Record<ServerName, Address>>
  | ((announced: ServerName) => Address | null | undefined);

function reachedAt(announced: Address, map: AddressMap | undefined): Address {
  const name = nameOf(announced);
  return (typeof map === "function" ? map(name) : map?.[name]) ?? announced;
}

/** Creates the connection source for a standalone server. */
export function serverSource(place: Place, opener: (watch: SocketWatch) => OpenConnection): ConnectionSource {
  return { ...place, open: (watch) => new ServerClient(place.address, opener(watch), watch) };
}

/** Creates the connection source for a cluster. */
export function clusterSource(
  place: Place,
  startNodes: () => Promise<readonly Address[]>,
  opener: Opener,
  map?: AddressMap,
): ConnectionSource {
  return {
    ...place,
    open(watch) {
      const connectionTo = (server: ServerName, announced: boolean) => {
        const address = addressOf(server);
        return new Connection(server, opener(announced ? reachedAt(address, map) : address, watch), {}, place.database);
      };
      return new ClusterClient(async () => (await startNodes()).map(nameOf), connectionTo, watch);
    },
  };
}

/** The sentinels that monitor the primary called `name`. */
export interface SentinelGroup {
  readonly name: string;
  readonly sentinels: readonly Address[];
  readonly toSentinel: Opener;
}

/** Creates the connection source for a primary that is discovered through Sentinel. */
export function sentinelSource(
  place: Place,
  { name, sentinels, toSentinel }: SentinelGroup,
  opener: Opener,
  map?: AddressMap,
): ConnectionSource {
  return {
    ...place,
    open(watch) {
      const group = new Sentinels(name, sentinels, (sentinel) => {
        return new Connection(nameOf(sentinel), toSentinel(reachedAt(sentinel, map), watch));
      });
      const openPrimary: OpenConnection = async (events) => {
        const primary = reachedAt(await group.findPrimary(), map);
        const found = await opener(primary, watch)(events);
        const connecting = found.connect.bind(found);
        found.connect = () =>
          connecting().catch((error: unknown) => {
            throw announcedAddressError(nameOf(primary), "the sentinels name", error);
          });
        return found;
      };
      return new ServerClient(place.address, openPrimary, watch, () => group.distrust());
    },
  };
}
