import type { Duplex } from "node:stream";
import type { ConnectionOptions } from "node:tls";
import { DriverStream } from "../../transport/driver-stream.js";
import { dial, secure, type ServerAddress } from "../../transport/socket.js";
import { MysqlReplyGuard } from "./reply-guard.js";

/** The stream that `mysql2` takes for its socket. It connects at once, and stays the same when TLS begins. */
export class MysqlStream extends DriverStream<MysqlReplyGuard> {
  readonly #host: string;
  /** Host and port; `undefined` for a Unix socket or a stream of a knex of the application. */
  readonly address: { readonly host: string; readonly port: number } | undefined;

  /** `there`: a stream of a knex of the application, used in place of a socket to the address. */
  constructor(address: ServerAddress, keepAlive: number, there: Duplex | undefined) {
    super(new MysqlReplyGuard());
    this.#host = address.host;
    this.address = there === undefined && address.path === undefined ? address : undefined;
    if (there !== undefined) this.attach(there);
    else this.#open(address, keepAlive).catch((error: unknown) => this.destroy(error as Error));
  }

  /** Resolves when TLS is up, after the driver has asked for it. Rejects with what node:tls says. */
  async secure(tls: ConnectionOptions): Promise<void> {
    this.attach(await secure(this.detach(), this.#host, tls, this.given));
  }

  async #open(address: ServerAddress, keepAlive: number): Promise<void> {
    const socket = await dial(address, this.given);
    socket.setKeepAlive(true, keepAlive);
    this.attach(socket);
  }
}
