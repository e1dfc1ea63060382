import { type LookupFunction, Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { LockConfigError } from "@dlock/core";
import { onAbort } from "@dlock/core/adapter";
import { tlsOptionsFor } from "@dlock/core/tls";
import type { LookUp } from "../contract/driver/server-driver.js";

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
  /** The path of a Unix socket. If set, it is used instead of the host and port. */
  readonly path?: string | undefined;
  /** Creates the socket, if the application supplies its own through the driver's `stream` setting. */
  readonly dial?: (() => Socket) | undefined;
  readonly lookUp?: LookUp | undefined;
}

/**
 * Opens a socket and resolves once it is connected. Rejects with `LockConfigError` if the address is invalid. The
 * socket always has an error listener, and aborting `signal` destroys it even after it has connected.
 */
export async function dial(
  { host, port, path, dial: createSocket, lookUp }: ServerAddress,
  signal: AbortSignal,
): Promise<Socket> {
  signal.throwIfAborted();
  const socket = createSocket?.() ?? new Socket();
  socket.on("error", () => {});
  onAbort(signal, () => socket.destroy());
  socket.setNoDelay(true);
  try {
    // Given an empty path, Node would connect over TCP instead.
    if (path === "") throw new Error("the path is empty");
    // Without a host string, Node would connect to localhost.
    if (typeof host !== "string") throw new Error("the host is not a string");
    // Use the same `connect` signatures as the drivers, because a custom stream may support no others.
    if (path !== undefined) socket.connect(path);
    else if (createSocket !== undefined) socket.connect(port, host);
    else socket.connect({ port, host, lookup: lookUp as LookupFunction | undefined });
  } catch (error) {
    socket.destroy();
    throw addressError({ host, port, path }, error);
  }
  await waitForEvent(socket, "connect");
  return socket;
}

/**
 * Returns the error for an address that Node rejected. Node validates the address only when connecting, and it may have
 * come from the URL, the environment or the application's knex settings.
 */
function addressError({ host, port, path }: ServerAddress, error: unknown): LockConfigError {
  const refuse = (field: string, value: unknown, accepted: string) =>
    new LockConfigError({ field, value, accepted, cause: error });
  if (path !== undefined) return refuse("path", path, "the path of a Unix socket");
  if (Number.isInteger(port) && port >= 0 && port <= 65_535) return refuse("host", host, "a host name");
  return refuse("port", port, "a port from 1 to 65535, in the URL, in PGPORT or in your knex settings");
}

/**
 * Upgrades a socket to TLS, and resolves once the handshake has finished and the certificate has been verified for
 * `host`. The TLS socket always has an error listener, and aborting `signal` destroys it even after the handshake.
 */
export async function upgradeToTls(
  socket: Duplex,
  host: string,
  tls: ConnectionOptions,
  signal: AbortSignal,
): Promise<TLSSocket> {
  signal.throwIfAborted();
  const secured = connect({ socket, host, ...tlsOptionsFor(host, tls) });
  secured.on("error", () => {}).on("close", () => socket.destroy());
  onAbort(signal, () => secured.destroy());
  await waitForEvent(secured, "secureConnect");
  return secured;
}

/** Waits for the named event. Rejects if the socket fails or closes first. */
export function waitForEvent(socket: Socket, name: "connect" | "secureConnect" | "data"): Promise<unknown> {
  return new Promise((resolve, reject) => {
    socket.once(name, resolve).once("error", reject);
    socket.once("close", () => reject(new Error("the server closed the connection before the login")));
  });
}
