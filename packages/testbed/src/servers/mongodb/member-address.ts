import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { freePort, loopback } from "../../network/free-port.js";
import { Proxy } from "../../network/proxy.js";

/** A member introduces itself with `hostInfo: "host:port"`, and a linked client with its `appName`. */
const callerName = /hostInfo\0.{4}[^\0]*:(\d+)\0|(dlock-link-\d+)\0/s;

/**
 * The address of a member in the configuration of its replica set. Other members and clients all discover this one
 * address, so it reads the handshake of each connection to send it through the link of its caller.
 */
export class MemberAddress {
  readonly port: number;
  readonly #memberPort: number;
  readonly #links = new Map<string, Proxy>();
  readonly #sockets = new Set<Socket>();
  readonly #server: Server = createServer({ noDelay: true }, (socket) => this.#accept(socket));

  private constructor(port: number, memberPort: number) {
    this.port = port;
    this.#memberPort = memberPort;
  }

  static async start(memberPort: number): Promise<MemberAddress> {
    const address = new MemberAddress(await freePort(), memberPort);
    await once(address.#server.listen(address.port, loopback).unref(), "listening");
    return address;
  }

  /** Opens the link for one caller: the port of another member, or the `appName` of a client. */
  async linkFrom(caller: string): Promise<Proxy> {
    const link = await Proxy.start(this.#memberPort);
    this.#links.set(caller, link);
    return link;
  }

  async close(): Promise<void> {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all([...this.#links.values()].map((link) => link.close()));
  }

  #accept(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("error", () => {}).once("close", () => this.#sockets.delete(socket));
    socket.once("data", (handshake) => {
      const [, member, client] = callerName.exec(handshake.toString("latin1")) ?? [];
      const port = this.#links.get(member ?? client ?? "")?.port ?? this.#memberPort;
      const upstream = connect({ host: loopback, port, noDelay: true });
      upstream.on("error", () => {}).once("close", () => socket.destroySoon());
      socket.once("close", () => upstream.destroySoon());
      upstream.write(handshake);
      socket.pipe(upstream).pipe(socket);
    });
  }
}
