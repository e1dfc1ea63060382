import { TLSSocket } from "node:tls";
import { DriverStream } from "../../transport/driver-stream.js";
import type { PostgresReplyGuard } from "./reply-guard.js";
import { openSocket, type PostgresAddress } from "./socket.js";

/** The stream that `pg` takes for its socket. TLS is up when it emits `connect`. */
export class PostgresStream extends DriverStream<PostgresReplyGuard> {
  /** The address to connect to. It is set before `pg` calls `connect`, whose arguments say less. */
  address: PostgresAddress | undefined;
  #localAddress: string | undefined;

  get localAddress(): string | undefined {
    return this.#localAddress;
  }

  connect(): this {
    const opening = this.address === undefined ? Promise.reject(new Error("no address")) : this.#open(this.address);
    opening.catch((error: unknown) => this.destroy(error as Error));
    return this;
  }

  async #open(address: PostgresAddress): Promise<void> {
    const socket = await openSocket(address, this.given, () => (this.heard = true));
    // The driver looks for it, where a knex of the application binds the log-in to the certificate.
    if (socket instanceof TLSSocket) {
      Object.assign(this, { getPeerCertificate: (detailed: boolean) => socket.getPeerCertificate(detailed) });
    }
    if (socket.localPort !== undefined) this.#localAddress = `${socket.localAddress}:${socket.localPort}`;
    this.attach(socket);
    this.emit("connect");
  }
}
