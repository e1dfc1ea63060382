import { connect, type LookupFunction, type NetConnectOpts, type Socket } from "node:net";
import { connect as connectSecurely, type ConnectionOptions } from "node:tls";
import { isResolvedByPlatform, lookUpAhead, tlsOptionsFor } from "@dlock/core/tls";
import type { RedisOptions as DriverOptions } from "ioredis";
import { tlsOptionsError } from "../errors/tls-error.js";

const readBufferBytes = 2 ** 14;

/**
 * Opens a plaintext socket that reads into one reusable buffer and emits `data` directly. By default Node would
 * allocate 64 kB for each reply and pass it through the stream's queue.
 */
function connectPlaintext(address: NetConnectOpts): Socket {
  const callback = (length: number, buffer: Uint8Array): boolean => {
    // Copy the data, because the driver keeps incomplete replies and the buffer is reused.
    socket.emit("data", Buffer.from(buffer.subarray(0, length)));
    return true;
  };
  const socket = connect({ ...address, onread: { buffer: Buffer.allocUnsafeSlow(readBufferBytes), callback } });
  return socket;
}

/** The options that ioredis passes to a connector. It has already expanded the name of a TLS profile into options. */
export type ConnectorOptions = Omit<DriverOptions, "tls"> & { readonly tls?: ConnectionOptions };

/**
 * A replacement for the standalone connector that ioredis does not export. The interface is documented only by the
 * driver's types. Verified with ioredis 5.4.1 to 6.2.0 and iovalkey 0.4.0.
 */
export class ServerConnector {
  /** Read by the driver. */
  firstError: Error | undefined;
  readonly #options: ConnectorOptions;
  #isConnecting = false;
  #stream: Socket | undefined;

  constructor(options: ConnectorOptions) {
    this.#options = options;
  }

  /** ioredis calls this with the `INFO` reply to check the server's role. We accept any server here. */
  check(): boolean {
    return true;
  }

  async connect(): Promise<Socket> {
    this.#isConnecting = true;
    const { path, host = "localhost", family, tls } = this.#options;
    const needsLookup = !path && !isResolvedByPlatform();
    // The driver's timeout for connecting starts when it gets the socket.
    const lookup = await (needsLookup
      ? lookUpAhead(host, { family, lookup: tls?.lookup })
      : Promise.resolve(tls?.lookup));
    if (!this.#isConnecting) throw new Error("Connection is closed.");
    this.#stream = this.#open(lookup);
    this.#stream.once("error", (error) => {
      this.firstError = error;
    });
    return this.#stream;
  }

  disconnect(): void {
    this.#isConnecting = false;
    const stream = this.#stream;
    if (stream === undefined) return;
    const timer = setTimeout(() => stream.destroy(), this.#options.disconnectTimeout ?? 2_000);
    stream.on("close", () => clearTimeout(timer));
    stream.end();
  }

  #open(lookup: LookupFunction | undefined): Socket {
    const { path, host = "localhost", port = 6_379, family, tls } = this.#options;
    const address = path ? { path } : { host, port, lookup, ...(family == null ? {} : { family }) };
    if (!tls) return connectPlaintext(address);
    try {
      return connectSecurely({ ...address, ...tlsOptionsFor(path ? undefined : host, tls), lookup });
    } catch (error) {
      throw tlsOptionsError(error);
    }
  }
}
