import { connect, type Socket } from "node:net";
import { nextTick } from "node:process";
import type { ConnectionOptions } from "node:tls";
import { FrameSplitter } from "../frames/frame-splitter.js";
import { findOtherProtocol } from "./connection-error.js";
import type { Server } from "./server.js";
import { openTlsSocket } from "./tls-socket.js";

/** Bytes. More requests than that do not wait for the end of the turn, so that the server begins while we go on. */
const batchSize = 2_048;
/** ms for which a closing socket waits for the server. */
const longestFarewell = 30_000;

// Bound at load: fake timers replace it, and CommonJS looks for it at each call.
const afterStep = nextTick;

/** Hears what happens to a wire. */
interface WireListener {
  /** A frame arrived, with its length in front. If this throws, the wire closes. */
  received(frame: Buffer): void;
  /** Not called after `close`. `error`: `undefined` if the server hung up. */
  closed(error: Error | undefined): void;
}

/** The socket of one connection. It does not keep the process alive: the calls that wait for an answer do that. */
export class Wire {
  /** Resolves when requests can be sent; over TLS, not before the server has shown its certificate. */
  readonly opened: Promise<void>;
  readonly #socket: Socket;
  readonly #frames = new FrameSplitter();
  #isClosed = false;

  constructor(server: Server, tls: ConnectionOptions | undefined, listener: WireListener) {
    const { host, port, address = host } = server;
    const socket = tls ? openTlsSocket(server, tls) : connect({ host: address, port });
    this.#socket = socket;
    // Again once it is connected: where the first address of a host failed, Node has given the socket another handle.
    socket.setNoDelay().unref();
    socket.once("connect", () => socket.unref());
    this.opened = new Promise((resolve) => socket.once(tls ? "secureConnect" : "connect", resolve));
    socket.once("data", (chunk: Buffer) => {
      const other = findOtherProtocol(chunk, server);
      if (other) socket.destroy(other);
    });
    socket.on("data", (chunk: Buffer) => this.#read(chunk, listener));
    let reason: Error | undefined;
    // The listener stays: an error without a listener would end the process.
    socket.on("error", (error: Error) => (reason ??= error));
    socket.once("close", () => this.#isClosed || listener.closed(reason));
  }

  /** True if a request would be sent. */
  get isOpen(): boolean {
    return this.#socket.writable && !this.#isClosed;
  }

  /** Sends a request, together with the others of this turn: a write costs more than a request. */
  send(request: Buffer): void {
    const socket = this.#socket;
    if (socket.writableCorked === 0) {
      socket.cork();
      afterStep(() => socket.uncork());
    }
    socket.write(request);
    if (socket.writableLength > batchSize) socket.uncork();
  }

  close(): void {
    // After `finish`, the socket closes by itself.
    if (!this.#isClosed) this.#socket.destroy();
    this.#isClosed = true;
  }

  /** Sends a last request, whose answer does not matter, and closes when the server has read it. */
  finish(request: Buffer): void {
    this.#isClosed = true;
    this.#socket.setTimeout(longestFarewell, () => this.#socket.destroy());
    this.#socket.end(request);
  }

  #read(chunk: Buffer, listener: WireListener): void {
    try {
      for (const frame of this.#frames.push(chunk)) {
        if (this.#isClosed || this.#socket.destroyed) return;
        listener.received(frame);
      }
    } catch (error) {
      this.#socket.destroy(error as Error);
    }
  }
}
