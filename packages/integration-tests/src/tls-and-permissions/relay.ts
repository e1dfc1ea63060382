import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

/** A proxy that records what clients send, as an eavesdropper would see it. */
export class Relay {
  readonly port: number;
  readonly #server: Server;
  readonly #sockets: Set<Socket>;
  readonly #recorded: Buffer[];

  private constructor(server: Server, sockets: Set<Socket>, recorded: Buffer[]) {
    this.port = (server.address() as AddressInfo).port;
    this.#server = server;
    this.#sockets = sockets;
    this.#recorded = recorded;
  }

  static async start(target: number): Promise<Relay> {
    const recorded: Buffer[] = [];
    const sockets = new Set<Socket>();
    const server = createServer((client) => {
      const upstream = connect(target, "127.0.0.1");
      client.on("data", (data: Buffer) => recorded.push(data));
      for (const [one, other] of [
        [client, upstream],
        [upstream, client],
      ] as const) {
        sockets.add(one);
        one.on("error", () => {}).on("close", () => other.destroySoon());
        one.pipe(other);
      }
    });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return new Relay(server, sockets, recorded);
  }

  recorded(): string {
    return Buffer.concat(this.#recorded).toString("latin1");
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
