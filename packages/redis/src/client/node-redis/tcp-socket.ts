import { Socket, type TcpNetConnectOpts } from "node:net";
import { tcpKeepAliveDelay } from "@dlock/core/adapter";

/**
 * Adds our own TCP socket to TLS options, so that we can enable keepalive. node-redis passes `keepAlive` to
 * `tls.connect`, which ignores it in Node 20, and does not expose its socket.
 */
export function withTcpSocket<
  Options extends { readonly tls?: boolean | undefined; readonly path?: string | undefined },
>(options: Options): Options {
  if (!options.tls || options.path !== undefined) return options;
  const socket = new Socket().setKeepAlive(true, tcpKeepAliveDelay).setNoDelay();
  return { ...options, socket };
}

/**
 * Connects the socket from `withTcpSocket`, which `tls.connect` does not do. Rejects if the socket fails or is
 * destroyed.
 */
export function connectTcp(socket: Socket, options: TcpNetConnectOpts): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.on("error", reject);
    socket.once("close", () => reject(new Error("the connection was closed")));
    // Idle connections must not keep the process alive. Unref again here, because Node gives the socket a new handle if
    // the host's first address fails.
    socket.once("connect", () => {
      socket.unref();
      resolve();
    });
    socket.connect(options).unref();
  });
}
