import { TLSSocket } from "node:tls";
import { DriverStream } from "../../transport/driver-stream.js";
import type { PostgresReplyGuard } from "./reply-guard.js";
import { openSocket, type PostgresAddress } from "./socket.js";

/** The stream that `pg` uses as its socket. It emits `connect` only after any TLS handshake has finished. */
export class PostgresStream extends DriverStream<PostgresReplyGuard> {
  /** Must be set before `pg` calls `connect`, because the arguments of that call lack the TLS settings. */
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
    const socket = await openSocket(address, this.destroySignal, () => this.recordReceived());
    // The driver needs `getPeerCertificate` on its stream for channel binding.
    if (socket instanceof TLSSocket) {
      Object.assign(this, { getPeerCertificate: (detailed: boolean) => socket.getPeerCertificate(detailed) });
    }
    if (socket.localPort !== undefined) this.#localAddress = `${socket.localAddress}:${socket.localPort}`;
    this.attach(socket);
    this.emit("connect");
  }
}
