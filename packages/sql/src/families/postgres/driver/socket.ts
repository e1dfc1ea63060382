import type { Socket } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { ProtocolError } from "../../transport/error-code.js";
import { dial, waitForEvent, upgradeToTls, type ServerAddress } from "../../transport/socket.js";
import { noTls } from "../../transport/tls-error.js";

export interface PostgresAddress extends Omit<ServerAddress, "path"> {
  /** The `node:tls` options, or `undefined` for an unencrypted connection. */
  readonly tls: ConnectionOptions | undefined;
  /** Whether to start the TLS handshake immediately, without sending an SSLRequest first. */
  readonly direct: boolean;
}

const sslRequest = Buffer.from([0, 0, 0, 8, 4, 210, 22, 47]);

/**
 * Opens a socket and negotiates TLS if it is configured. Calls `onTlsReply` when the server accepts the SSLRequest.
 * Aborting `signal` destroys the socket even after it has connected.
 */
export async function openSocket(
  address: PostgresAddress,
  signal: AbortSignal,
  onTlsReply: () => void = () => {},
): Promise<Socket> {
  // A host that starts with a slash is the directory of a Unix socket.
  const path = address.host.startsWith("/") ? `${address.host}/.s.PGSQL.${address.port}` : undefined;
  const socket = await dial({ ...address, path }, signal);
  if (address.tls === undefined) return socket;
  if (!address.direct) {
    await requestTls(socket);
    onTlsReply();
  }
  return upgradeToTls(
    socket,
    address.host,
    { ...address.tls, ...(address.direct ? { ALPNProtocols: ["postgresql"] } : {}) },
    signal,
  );
}

async function requestTls(socket: Socket): Promise<void> {
  const received = waitForEvent(socket, "data");
  socket.write(sslRequest);
  const reply = String(await received);
  if (reply === "S") return;
  socket.destroy();
  if (reply === "N") throw Object.assign(new Error("the server does not support SSL"), { code: noTls });
  // The server is temporarily out of processes or memory. Its message is not shown, because it is unauthenticated.
  if (reply.startsWith("E")) throw new Error("the server replied to the TLS request with an error");
  // The reply must be exactly one byte. Extra plaintext would be mistaken for data that arrived over TLS.
  throw new ProtocolError("not a valid PostgreSQL reply to the TLS request");
}
