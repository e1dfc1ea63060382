import { connect, type Socket } from "node:net";
import { nextTick } from "node:process";
import type { ConnectionOptions } from "node:tls";
import { FrameSplitter } from "../frames/frame-splitter.js";
import { findOtherProtocol } from "./connection-error.js";
import type { Server } from "./server.js";
import { openTlsSocket } from "./tls-socket.js";

/** A batch larger than this is flushed early, so that the server can start on it while the client encodes more. */
const maxBatchBytes = 2_048;
/** How long a half-closed socket waits for the server to close its side. */
const closeTimeoutMs = 30_000;

// Capture `nextTick` at load time. Fake timers replace it, and the CommonJS build would look it up on every call.
const onNextTick = nextTick;

interface FrameListener {
  /** Receives each frame, including its length prefix. If this throws, the socket closes. */
  onFrame(frame: Buffer): void;
  /** `error` is `undefined` if the server closed the connection cleanly. This is not called after `close`. */
  onClose(error: Error | undefined): void;
}

/**
 * A socket that batches writes and splits incoming data into frames. The socket is unref'd, so only calls that wait for
 * a reply keep the process alive.
 */
export class FramedSocket {
  /** Resolves when requests can be sent. With TLS, that is after the server has presented its certificate. */
  readonly opened: Promise<void>;
  readonly #socket: Socket;
  readonly #frames = new FrameSplitter();
  #isClosed = false;

  constructor(server: Server, tls: ConnectionOptions | undefined, listener: FrameListener) {
    const { host, port, address = host } = server;
    const socket = tls ? openTlsSocket(server, tls) : connect({ host: address, port });
    this.#socket = socket;
    // Unref again after connecting, because Node replaces the socket's handle if the host's first address fails.
    socket.setNoDelay().unref();
    socket.once("connect", () => socket.unref());
    this.opened = new Promise((resolve) => socket.once(tls ? "secureConnect" : "connect", resolve));
    socket.once("data", (chunk: Buffer) => {
      const mismatch = findOtherProtocol(chunk, server);
      if (mismatch) socket.destroy(mismatch);
    });
    socket.on("data", (chunk: Buffer) => this.#read(chunk, listener));
    let reason: Error | undefined;
    // Keep this listener for the socket's lifetime, because an unhandled `error` event would crash the process.
    socket.on("error", (error: Error) => {
      reason ??= error;
    });
    socket.once("close", () => {
      if (!this.#isClosed) listener.onClose(reason);
    });
  }

  /** True if a request can be sent. */
  get isOpen(): boolean {
    return this.#socket.writable && !this.#isClosed;
  }

  /** Sends the request in one write with the other requests of this tick, because the system call is the main cost. */
  send(request: Buffer): void {
    const socket = this.#socket;
    if (socket.writableCorked === 0) {
      socket.cork();
      onNextTick(() => socket.uncork());
    }
    socket.write(request);
    if (socket.writableLength > maxBatchBytes) socket.uncork();
  }

  close(): void {
    // After `finish`, the socket must stay open until the server has read the last request.
    if (!this.#isClosed) this.#socket.destroy();
    this.#isClosed = true;
  }

  /** Sends a final request, ignores its reply, and closes the socket once the server has read it. */
  finish(request: Buffer): void {
    this.#isClosed = true;
    this.#socket.setTimeout(closeTimeoutMs, () => this.#socket.destroy());
    this.#socket.end(request);
  }

  #read(chunk: Buffer, listener: FrameListener): void {
    try {
      for (const frame of this.#frames.push(chunk)) {
        if (this.#isClosed || this.#socket.destroyed) return;
        listener.onFrame(frame);
      }
    } catch (error) {
      this.#socket.destroy(error as Error);
    }
  }
}
