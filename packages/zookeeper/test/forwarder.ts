import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { onTestFinished } from "vitest";

export interface Forwarder {
  readonly port: number;
  /** The port to which connections are forwarded. */
  targetPort: number;
  /** If set, handles new connections instead of forwarding them. */
  refuse: ((client: Socket) => void) | undefined;
  refused: number;
  /** Breaks all connections. */
  cut(): void;
}

/** Starts a TCP forwarder, so that a test can switch the server behind one address. */
export async function forwardTo(targetPort: number): Promise<Forwarder> {
  const clients = new Set<Socket>();
  const server = createServer((client) => {
    clients.add(client);
    client.on("error", () => {}).on("close", () => clients.delete(client));
    if (forwarder.refuse !== undefined) {
      forwarder.refused += 1;
      return forwarder.refuse(client);
    }
    const upstream = connect(forwarder.targetPort, "127.0.0.1");
    upstream.on("error", () => {}).on("close", () => client.destroy());
    client.on("close", () => upstream.destroy());
    client.pipe(upstream).pipe(client);
  });
  const cut = () => {
    for (const client of clients) client.destroy();
  };
  const forwarder: Forwarder = { port: await listening(server), targetPort, refuse: undefined, refused: 0, cut };
  return forwarder;
}

/** Starts a fake server on a free port, and closes it when the test ends. */
export async function listening<Listener extends Server>(server: Listener): Promise<number> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket: Socket) => sockets.add(socket.on("error", () => {})));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}
