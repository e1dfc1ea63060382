import { Socket, type TcpNetConnectOpts } from "node:net";
import { tcpKeepAliveDelay } from "@dlock/core/adapter";

/**
 * Returns the socket options with a new TCP socket for TLS to run on. The driver hands `keepAlive` to `tls.connect`, which ignores it in Node 20,
 * and it does not expose its socket.
 */
export function withTcpSocket<
  Options extends { readonly tls?: boolean | undefined; readonly path?: string | undefined },
>(options: Options): Options {
  if (!options.tls || options.path !== undefined) return options;
  const socket = new Socket().setKeepAlive(true, tcpKeepAliveDelay).setNoDelay();
  return { ...options, socket };
}

/** Connects a socket of `withTcpSocket`: `tls.connect` does not. Rejects if it fails or is destroyed. */
export function connectTcp(socket: Socket, options: TcpNetConnectOpts): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.on("error", reject);
    socket.once("close", () => reject(new Error("the connection was closed")));
    // Calls keep the process alive, connections do not. Node gives the socket another handle if the first address of a host fails.
    socket.once("connect", () => {
      socket.unref();
      resolve();
    });
    socket.connect(options).unref();
  });
}
