import type { Socket } from "node:net";
import { type ConnectionOptions, TLSSocket } from "node:tls";
import type { Address } from "@dlock/core/adapter";
import { tlsOptionsFor } from "@dlock/core/tls";
import { plaintextPortError } from "../errors/tls-error.js";
import { batchWrites } from "./batched-writes.js";
import { containReplies } from "./contained-replies.js";
import { FirstReply } from "./first-reply.js";
import type { ConnectorOptions } from "./server-connector.js";
import { replyTimeoutError, ReplyTimer, replyTimeoutMs } from "./reply-timer.js";
import { detectPlaintext } from "./probe.js";

/** Receives the socket events of a deployment. Its methods must not throw. */
export interface SocketObserver {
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
  observer: SocketObserver,
  rethrowsInTicks: boolean,
): Stream {
  // Pending calls keep the process alive, but idle connections must not.
  stream.unref();
  // This replaces the driver's `socketTimeout`, which sets a timer for every command.
  const timer = new ReplyTimer(replyTimeoutMs, () => stream.destroy(replyTimeoutError()));
  const firstReply = new FirstReply();
  containReplies(stream, timer, firstReply, rethrowsInTicks);
  batchWrites(stream, timer);
  // ioredis adds a listener for every command that a demoted primary rejects, which would trigger Node's leak warning.
  stream.setMaxListeners(0);
  let peer: Address | undefined;
  const isTls = stream instanceof TLSSocket;
  const hungUp = () => {
    if (firstReply.refusal) observer.failed(firstReply.refusal);
    else if (peer) observer.hungUp(peer, isTls ? tlsOptionsFor(host, tls ?? {}) : undefined);
  };
  stream.on("error", (error: NodeJS.ErrnoException) => {
    observer.failed(error);
    if (error.code === "ECONNRESET" || error.code === "EPIPE") hungUp();
  });
  stream.once("end", hungUp);
  stream.once("connect", () => {
    // Unref again, because Node gives the socket a new handle if the host's first address fails.
    stream.unref();
    const { remoteAddress, remotePort } = stream;
    if (remoteAddress === undefined || remotePort === undefined) return;
    peer = { host: remoteAddress, port: remotePort };
    if (!isTls) return;
    const stopProbe = detectPlaintext(peer, () => stream.destroy(plaintextPortError()));
    for (const event of ["secureConnect", "close"]) stream.once(event, stopProbe);
  });
  return stream;
}
