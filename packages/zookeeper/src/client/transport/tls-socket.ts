import { Socket } from "node:net";
import { checkServerIdentity, connect, type ConnectionOptions } from "node:tls";
import { isError } from "@dlock/core/adapter";
import { tlsOptionsFor } from "@dlock/core/tls";
import type { Server } from "./server.js";

/**
 * Opens a TLS connection that sends no data until the server has presented a certificate for its host name. Never
 * throws: like any other failure, an invalid option is reported as an `error` event on the socket.
 */
export function openTlsSocket({ host, port, address = host }: Server, tls: ConnectionOptions): Socket {
  try {
    const options = tlsOptionsFor(host, tls);
    const { servername, checkServerIdentity: check = checkServerIdentity } = options;
    return connect({
      ...options,
      host: address,
      port,
      // Without a `servername`, Node would match the certificate against the IP address instead of the host name.
      checkServerIdentity: (_, certificate) => check(servername || host, certificate),
    });
  } catch (error) {
    // Node validates some options synchronously in `connect`.
    return new Socket().destroy(isError(error) ? error : new Error(String(error)));
  }
}
