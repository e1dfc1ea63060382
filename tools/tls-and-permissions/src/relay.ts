import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

/** Stands in front of a server, and keeps what clients send as whoever listens in would see it. */
export class Relay {
  readonly port: number;
  readonly #server: Server;
  readonly #sockets: Set<Socket>;
  readonly #heard: Buffer[];

  private constructor(server: Server, sockets: Set<Socket>, heard: Buffer[]) {
    this.port = (server.address() as AddressInfo).port;
    this.#server = server;
    this.#sockets = sockets;
    this.#heard = heard;
  }

  static async start(target: number): Promise<Relay> {
    const heard: Buffer[] = [];
    const sockets = new Set<Socket>();
    const server = createServer((client) => {
      const upstream = connect(target, "127.0.0.1");
      client.on("data", (data: Buffer) => void heard.push(data));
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
    return new Relay(server, sockets, heard);
  }

  heard(): string {
    return Buffer.concat(this.#heard).toString("latin1");
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
