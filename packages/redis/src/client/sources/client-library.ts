import { LockConfigError } from "@dlock/core";
import type { Address, ReadSecret } from "@dlock/core/adapter";
import type { Tls } from "@dlock/core/tls";
import { clusterSource, type Opener, sentinelSource, serverSource } from "./connection-source.js";
import type { DriverPackages } from "../driver/driver-modules.js";
import type { DriverName } from "../driver/redis-client.js";
import type { ConnectionSource } from "../driver/driver.js";
import { nameOf } from "../driver/server-name.js";

/** A client library (ioredis or node-redis) that dlock uses to connect to the servers in a URL. */
export interface ClientLibrary {
  readonly name: DriverName;
  readonly packages: DriverPackages;
  /**
   * Loads the library, and returns a factory that creates an `Opener` for a set of credentials. Throws
   * `LockConfigError` if the library is missing or too old.
   */
  load(): (credentials: Credentials) => Opener;
}

interface Credentials extends User {
  readonly tls: Tls | undefined;
}

/** A parsed URL: the servers, and everything needed to connect to them. */
export interface DeploymentAddress {
  readonly kind: "server" | "sentinel" | "cluster";
  /** The server, the sentinels, or the cluster's seed nodes. */
  readonly hosts: readonly Address[];
  /** The name of the primary that the sentinels monitor. */
  readonly primary?: string | undefined;
  readonly database: number;
  readonly user: User;
  readonly sentinelUser?: User | undefined;
  /** Omitted for plaintext connections. */
  readonly tls?: Tls | undefined;
}

/** Login credentials. */
export interface User {
  readonly username?: string | undefined;
  /** A function is called before each connect, so passwords can rotate. */
  readonly password?: string | ReadSecret | undefined;
}

/** Creates the connection source for a deployment. Throws `LockConfigError` if the library is missing or too old. */
export function createSource(
  library: ClientLibrary,
  { kind, hosts, primary: name = "", database, user, sentinelUser = {}, tls }: DeploymentAddress,
): ConnectionSource {
  const openerFor = library.load();
  const opener = openerFor({ ...user, tls });
  const hostNames = hosts.map(nameOf).join();
  const address = `${user.username ?? ""}@${kind === "sentinel" ? `${name} of ${hostNames}` : hostNames}`;
  const info = { driver: library.name, keyPrefix: "", database, address };
  if (kind === "cluster") return clusterSource(info, async () => hosts, opener);
  if (kind === "sentinel") {
    const sentinelOpener = openerFor({ ...sentinelUser, tls });
    return sentinelSource(info, { name, sentinels: hosts, sentinelOpener }, opener);
  }
  const [server = { host: "localhost", port: 6_379 }] = hosts;
  return serverSource(info, (observer) => opener(server, observer));
}

/** Returns the error for a client library that is missing or too old. `install` is the npm package that provides it. */
export function notInstalledError(
  name: DriverName,
  install: string,
  problem: string = `The driver ${name} was not found`,
): LockConfigError {
  const command = `npm install ${install}@latest`;
  const inBundle = `bundle needs import { redisProvider } from "@dlock/redis/${name}"`;
  const floors = "at least ioredis 5 or node-redis 6.3";
  const accepted = `${floors} to be installed: ${command}; a ${inBundle}`;
  const message = `${problem}. Run: ${command} (dlock needs ${floors}). A ${inBundle}`;
  return new LockConfigError({ field: "driver", value: name, accepted, message });
}
