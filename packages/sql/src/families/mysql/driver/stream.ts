import type { Duplex } from "node:stream";
import type { ConnectionOptions } from "node:tls";
import { DriverStream } from "../../transport/driver-stream.js";
import { dial, secure, type ServerAddress } from "../../transport/socket.js";
import { MysqlReplyGuard } from "./reply-guard.js";

/**
 * The stream that `mysql2` uses as its socket. It connects immediately, and the driver keeps using it after the TLS
 * upgrade.
 */
export class MysqlStream extends DriverStream<MysqlReplyGuard> {
  readonly #host: string;
  /** The remote host and port, or `undefined` for a Unix socket or a stream that the application supplied. */
  readonly address: { readonly host: string; readonly port: number } | undefined;

  /** If the application supplies a `customStream`, it is used instead of connecting to `address`. */
  constructor(address: ServerAddress, keepAlive: number, there: Duplex | undefined) {
    super(new MysqlReplyGuard());
    this.#host = address.host;
    this.address = there === undefined && address.path === undefined ? address : undefined;
    if (there !== undefined) this.attach(there);
    else this.#open(address, keepAlive).catch((error: unknown) => this.destroy(error as Error));
  }

  /** Upgrades to TLS once the driver has sent its SSL request. Rejects with the error from `node:tls`. */
  async secure(tls: ConnectionOptions): Promise<void> {
    this.attach(await secure(this.detach(), this.#host, tls, this.given));
  }

  async #open(address: ServerAddress, keepAlive: number): Promise<void> {
    const socket = await dial(address, this.given);
    socket.setKeepAlive(true, keepAlive);
    this.attach(socket);
  }
}
