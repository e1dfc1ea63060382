import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { loopback } from "../network/free-port.js";

/** What the client receives instead of a chunk that the server sent. */
export interface MangledChunk {
  readonly chunk: Buffer;
  /** Closes the connection after this chunk. */
  readonly last?: boolean;
  /** Drops all later data but keeps the connection open. */
  readonly mute?: boolean;
  /** Delays the chunk by this many milliseconds. */
  readonly delay?: number;
  /** Sends the bytes one at a time. */
  readonly singly?: boolean;
}

/**
 * Transforms a chunk from the server. `offset` is the number of bytes that the server sent before it on this
 * connection.
 */
export type Mangle = (chunk: Buffer, offset: number) => MangledChunk;

export interface CorruptingLinkOptions {
  readonly host?: string;
  /** The index of the connection to corrupt, or `every`. Defaults to 0. Other connections pass through unchanged. */
  readonly connection?: number | "every";
}

/** A proxy that corrupts the server's replies on one connection or on all of them. */
export class CorruptingLink {
  readonly port: number;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #replyBytes = 0;

  private constructor(server: Server) {
    this.#server = server;
    this.port = (server.address() as AddressInfo).port;
  }

  static async start(port: number, mangle: Mangle, options: CorruptingLinkOptions = {}): Promise<CorruptingLink> {
    const { host = loopback, connection = 0 } = options;
    let count = 0;
    const server = createServer({ noDelay: true }, (client) => {
      const upstream = connect({ port, host, noDelay: true });
      link.#join(client, upstream);
      const isCorrupted = connection === "every" || count === connection;
      count += 1;
      if (isCorrupted) link.#corrupt(client, upstream, mangle);
      else upstream.pipe(client);
    });
    await new Promise<void>((resolve) => server.listen(0, loopback, resolve));
    const link = new CorruptingLink(server);
    return link;
  }

  /** The number of bytes that the server has sent on corrupted connections. */
  get answered(): number {
    return this.#replyBytes;
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #join(client: Socket, upstream: Socket): void {
    for (const [socket, peer] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      this.#sockets.add(socket);
      socket.on("error", () => {});
      socket.on("close", () => {
        this.#sockets.delete(socket);
        peer.destroySoon();
      });
    }
    client.pipe(upstream);
  }

  #corrupt(client: Socket, upstream: Socket, mangle: Mangle): void {
    let sent = Promise.resolve();
    let hasEnded = false;
    let offset = 0;
    upstream.on("data", (chunk: Buffer) => {
      if (hasEnded) return;
      const mangled = mangle(chunk, offset);
      offset += chunk.length;
      this.#replyBytes += chunk.length;
      hasEnded = mangled.last === true || mangled.mute === true;
      sent = sent.then(() => deliver(client, mangled));
    });
    upstream.on("end", () => {
      void sent.then(() => client.destroySoon());
    });
  }
}

async function deliver(client: Socket, { chunk, delay, singly, last }: MangledChunk): Promise<void> {
  if (delay !== undefined) await sleep(delay);
  if (singly) {
    for (const byte of chunk) {
      client.write(Buffer.of(byte));
      // Yield so that each byte goes into its own TCP segment.
      await new Promise((resolve) => setImmediate(resolve));
    }
  } else if (chunk.length > 0) {
    client.write(chunk);
  }
  if (last) client.destroySoon();
}
