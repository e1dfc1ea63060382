import { monotonicNow, withDeadline } from "@dlock/core/adapter";
import { codeOf } from "../errors/error-reply.js";
import { clearTextPortError } from "../errors/tls-error.js";
import type { SocketWatch } from "../sockets/guarded-socket.js";
import { silenceError, silenceTimeout } from "../sockets/silence-timer.js";
import { detectClearText } from "../sockets/probe.js";
import type { NodeRedisClient } from "./node-redis-client.js";
import { connectTcp } from "./tcp-socket.js";

/**
 * Connects a client, and rejects if that takes longer than `replyTimeoutMs`. Calls `hungUp` if the server closes the
 * connection without a reply.
 */
export async function connectClient(client: NodeRedisClient, hungUp: SocketWatch["hungUp"]): Promise<void> {
  const { tls, path, socket: tcp, host = "localhost", port = 6_379, ...options } = client.options?.socket ?? {};
  const peer = path === undefined ? { host, port } : undefined;
  let handshakeOver = (): void => {};
  const inClear = new Promise<never>((_, reject) => {
    if (tls && peer) handshakeOver = detectClearText(peer, () => reject(clearTextPortError()));
  });
  const connect = async (): Promise<unknown> => {
    if (tcp) await connectTcp(tcp, { ...options, host, port });
    return connectSocket(client);
  };
  const connected = () => Promise.race([connect(), inClear]);
  const silent = silenceError();
  const reportHangUp = (error: unknown): void => {
    if (peer && error !== silent && isHangUp(error)) hungUp(peer, tls ? options : undefined);
  };
  try {
    await withDeadline(connected, monotonicNow() + silenceTimeout, () => silent, { background: true });
    // A proxy may accept the connection and then close it at our first command.
    client.on("error", reportHangUp);
  } catch (error) {
    reportHangUp(error);
    throw error;
  } finally {
    handshakeOver();
  }
}

/** For each client whose socket is still connecting, a promise that resolves when it has connected or failed. */
const pending = new WeakMap<NodeRedisClient, Promise<void>>();

function connectSocket(client: NodeRedisClient): Promise<unknown> {
  const connecting = client.connect();
  const opened = new Promise<unknown>((resolve) => client.on("connect", resolve));
  const settled = (): void => {
    pending.delete(client);
  };
  pending.set(client, Promise.race([opened, connecting]).then(settled, settled));
  return connecting;
}

/** Closes a client. If its socket is still connecting, waits for that first. */
export async function endClient(client: NodeRedisClient): Promise<void> {
  // In node-redis 5, `destroy` misses a socket that is still connecting, and it can be called only once.
  if (pending.has(client)) await pending.get(client);
  try {
    client.destroy();
  } catch {
    // The client is already closed.
  }
  client.options?.socket?.socket?.destroy();
  client.options?.credentialsProvider?.end?.();
}

/**
 * True for a connection reset and for the driver's own errors. Error replies start with an uppercase code, and other
 * socket errors have a different `code`.
 */
function isHangUp(error: unknown): boolean {
  return /^(?:ECONNRESET|EPIPE|)$/.test(codeOf(error)) && !/^[A-Z]{3,} /.test((error as Error).message);
}
