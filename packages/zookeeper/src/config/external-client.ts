import { LockConfigError } from "@dlock/core";
import { parseAddresses } from "@dlock/core/adapter";
import type { Credentials } from "../client/transport/credentials.js";
import { type EnsembleAddress, isValidChroot } from "./url.js";

const accepted =
  '{ url }, or a client from createClient() of node-zookeeper-client. In a test, replace a mock with createLocks("memory:")';

/**
 * The contents of node-zookeeper-client's `client.connectionManager`. The library has no public API for these settings.
 */
interface ClientInternals {
  readonly servers: readonly { readonly host: string; readonly port: string | number }[];
  readonly chrootPath: string | undefined;
  readonly credentials: readonly Credentials[];
  readonly options: { readonly sessionTimeout: unknown };
}

/** True if the value looks like a client of any library rather than `{ url }`. */
export function isClient(where: unknown): boolean {
  return typeof where === "object" && where !== null && "connect" in where && !("url" in where);
}

/**
 * Reads the settings of a node-zookeeper-client without calling it. Throws a `LockConfigError` for any other client.
 */
export function readClient(client: object): { readonly address: EnsembleAddress; readonly sessionTimeout: number } {
  const { connectionManager: manager } = client as { readonly connectionManager?: Partial<ClientInternals> };
  if (!isClientInternals(manager)) throw new LockConfigError("where", client, accepted);
  const { servers, chrootPath: chroot = "", credentials, options } = manager;
  const hosts = servers.map(({ host, port }) => `${host}:${port}`).join(",");
  if (!isValidChroot(chroot.split("/").slice(1))) {
    throw new LockConfigError("chroot", chroot, "a client whose chroot is a valid path outside of /zookeeper");
  }
  const address = {
    servers: parseAddresses(hosts, 2_181, hosts, "a client with the connection string host[:port],…[/chroot]"),
    chroot,
    // Share the array, so that later connections also use credentials that the application adds afterwards.
    auth: credentials,
    tls: undefined,
  };
  // The library also accepts a numeric string, for example from an environment variable.
  return { address, sessionTimeout: Math.trunc(Number(options.sessionTimeout)) };
}

function isClientInternals(manager: Partial<ClientInternals> | undefined): manager is ClientInternals {
  const { servers, chrootPath, credentials, options } = manager ?? {};
  const hasChroot = manager != null && "chrootPath" in manager && ["string", "undefined"].includes(typeof chrootPath);
  return hasChroot && Array.isArray(servers) && Array.isArray(credentials) && options?.sessionTimeout !== undefined;
}
