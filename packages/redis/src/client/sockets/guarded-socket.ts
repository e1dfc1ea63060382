import type { Socket } from "node:net";
import { type ConnectionOptions, TLSSocket } from "node:tls";
import type { Address } from "@dlock/core/adapter";
import { tlsOptionsFor } from "@dlock/core/tls";
import { clearTextPortError } from "../errors/tls-error.js";
import { batchWrites } from "./batched-writes.js";
import { containReplies } from "./contained-replies.js";
import { FirstWords } from "./first-words.js";
import type { ConnectorOptions } from "./server-connector.js";
import { silenceError, SilenceTimer, silenceTimeout } from "./silence-timer.js";
import { detectClearText } from "./probe.js";

/** Receives the socket events of a deployment. Its methods must not throw. */
export interface SocketWatch {
  failed(error: unknown): void;
  /** The server closed a connection. `tls` has the TLS options of that connection. */
  hungUp(peer: Address, tls: ConnectionOptions | undefined): void;
}

/**
 * Adds a reply timeout, reply validation and write batching to an ioredis socket. Socket failures go to `observer` and
 * cannot crash the process.
 */
export function guardSocket<Stream extends Socket>(
  stream: Stream,
  { host, tls }: ConnectorOptions,
  watch: SocketWatch,
): Stream {
  // Pending calls keep the process alive, but idle connections must not.
  stream.unref();
  // This replaces the driver's `socketTimeout`, which sets a timer for every command.
  const silence = new SilenceTimer(silenceTimeout, () => stream.destroy(silenceError()));
  const first = new FirstWords();
  containReplies(stream, silence, first);
  batchWrites(stream, silence);
  // ioredis adds a listener for every command that a demoted primary rejects, which would trigger Node's leak warning.
  stream.setMaxListeners(0);
  let peer: Address | undefined;
  const secure = stream instanceof TLSSocket;
  const hungUp = () => {
    if (first.refusal) watch.failed(first.refusal);
    else if (peer) watch.hungUp(peer, secure ? tlsOptionsFor(host, tls ?? {}) : undefined);
  };
  stream.on("error", (error: NodeJS.ErrnoException) => {
    watch.failed(error);
    if (error.code === "ECONNRESET" || error.code === "EPIPE") hungUp();
  });
  stream.once("end", hungUp);
  stream.once("connect", () => {
    // Unref again, because Node gives the socket a new handle if the host's first address fails.
    stream.unref();
    const { remoteAddress, remotePort } = stream;
    if (remoteAddress === undefined || remotePort === undefined) return;
    peer = { host: remoteAddress, port: remotePort };
    if (!secure) return;
    const handshakeOver = detectClearText(peer, () => stream.destroy(clearTextPortError()));
    for (const event of ["secureConnect", "close"]) stream.once(event, handshakeOver);
  });
  return stream;
}
