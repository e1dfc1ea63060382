import type { Duplex } from "node:stream";
import type { ConnectionOptions } from "node:tls";
import { DriverStream } from "../../transport/driver-stream.js";
import { dial, upgradeToTls, type ServerAddress } from "../../transport/socket.js";
import { MysqlReplyGuard } from "./reply-guard.js";

/**
 * The stream that `mysql2` uses as its socket. It connects immediately, and the driver keeps using it after the TLS
 * upgrade.
 */
export class MysqlStream extends DriverStream<MysqlReplyGuard> {
  readonly #host: string;
  readonly address: { readonly host: string; readonly port: number } | undefined;

  /** If the application supplies a `customStream`, it is used instead of connecting to `address`. */
  constructor(
    address: ServerAddress,
    keepAliveDelayMs: number,
    customStream: Duplex | undefined,
    onReceive?: () => void,
  ) {
    super(new MysqlReplyGuard(), onReceive);
    this.#host = address.host;
    this.address = customStream === undefined && address.path === undefined ? address : undefined;
    if (customStream !== undefined) this.attach(customStream);
    else this.#open(address, keepAliveDelayMs).catch((error: unknown) => this.destroy(error as Error));
  }

  /** Upgrades to TLS once the driver has sent its SSL request. Rejects with the error from `node:tls`. */
  async secure(tls: ConnectionOptions): Promise<void> {
    this.attach(await upgradeToTls(this.detach(), this.#host, tls, this.destroySignal));
  }

  async #open(address: ServerAddress, keepAliveDelayMs: number): Promise<void> {
    const socket = await dial(address, this.destroySignal);
    socket.setKeepAlive(true, keepAliveDelayMs);
    this.attach(socket);
  }
}
