import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import type { Link } from "../harness/harness.js";
import type { Direction, LinkConditions, ProxyTarget, TcpProxyOptions } from "./link-conditions.js";
import { ProxyConnection } from "./proxy-connection.js";

/**
 * A TCP proxy on 127.0.0.1 that injects network faults, for the `openLinked` of a harness. A fault affects open
 * connections and new ones.
 *
 * ```ts
 * const link = await TcpProxy.start({ host: "127.0.0.1", port: 27017 });
 * const provider = mongodbProvider({ url: `mongodb://127.0.0.1:${link.port}/test` });
 * link.freeze();
 * ```
 */
export class TcpProxy implements Link {
  #port: number;
  #target: ProxyTarget;
  readonly #connections = new Set<ProxyConnection>();
  readonly #conditions: LinkConditions = {
    frozen: { requests: false, replies: false },
    delay: { requests: 0, replies: 0 },
    dropping: false,
    touched: 0,
    onRequest: undefined,
    answerToCut: undefined,
  };
  #server: Server | undefined;

  private constructor(port: number, target: ProxyTarget) {
    this.#port = port;
    this.#target = target;
  }

  /** Starts a proxy for the server at `host` and `port`. It listens on a free port unless you set `listenPort`. */
  static async start(
    { host, port }: { readonly host: string; readonly port: number },
    options: TcpProxyOptions = {},
  ): Promise<TcpProxy> {
    const proxy = new TcpProxy(options.listenPort ?? 0, { host, port, options });
    const server = proxy.#listen();
    await once(server, "listening");
    proxy.#port = (server.address() as AddressInfo).port;
    return proxy;
  }

  /** The port that clients connect to. */
  get port(): number {
    return this.#port;
  }

  /** The number of connections that were broken, and of pieces of data that were held back, delayed or dropped. */
  get touched(): number {
    return this.#conditions.touched;
  }

  freeze(direction?: Direction): void {
    for (const each of directions(direction)) this.#conditions.frozen[each] = true;
    this.#applyConditions();
  }

  /** Does what `freeze` does, and hangs up on all clients. The server does not learn of that before `heal`. */
  deceiveServer(): void {
    this.freeze();
    for (const connection of this.#connections) connection.hangUpOnClient();
  }

  cut(): void {
    this.#server?.close();
    this.#server = undefined;
    this.#conditions.touched += this.#connections.size;
    for (const connection of this.#connections) connection.break();
  }

  delay(ms: number, direction?: Direction): void {
    for (const each of directions(direction)) this.#conditions.delay[each] = ms;
  }

  dropReplies(): void {
    this.#conditions.dropping = true;
  }

  /** Silently discards all further traffic of the open connections, until `heal` breaks them. New connections work. */
  forgetConnections(): void {
    for (const connection of this.#connections) connection.forget();
  }

  /** On every open connection, sends only half of the next reply and then breaks the connection. */
  truncate(): void {
    for (const connection of this.#connections) connection.truncate();
  }

  /** Forwards the next request that matches `to`, and resolves when it has broken the connection before the reply. */
  cutAnswer(to: RegExp): Promise<void> {
    return new Promise((cut) => {
      this.#conditions.answerToCut = { to, cut };
    });
  }

  intercept(onRequest: (data: Uint8Array, canDeliver?: () => boolean) => Promise<unknown> | undefined): void {
    this.#conditions.onRequest = onRequest;
  }

  heal(): void {
    this.#conditions.onRequest = undefined;
    for (const each of directions()) {
      this.#conditions.frozen[each] = false;
      this.#conditions.delay[each] = 0;
    }
    this.#conditions.dropping = false;
    for (const connection of this.#connections) if (connection.hasGap) connection.break();
    this.#applyConditions();
    if (!this.#server) this.#listen();
  }

  /** Forwards new connections to another port of the same host. Open connections stay where they are. */
  moveTo(port: number): void {
    this.#target = { ...this.#target, port };
  }

  /** Number of connected clients. */
  get connections(): number {
    return this.#connections.size;
  }

  /** Stops listening and breaks all open connections. */
  async close(): Promise<void> {
    const server = this.#server;
    this.cut();
    if (server?.listening) await new Promise((resolve) => server.once("close", resolve));
  }

  #listen(): Server {
    this.#server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true }, (client) =>
      this.#accept(client),
    );
    // A proxy does not keep the process alive.
    return this.#server.listen(this.#port, "127.0.0.1").unref();
  }

  #accept(client: Socket): void {
    const connection = new ProxyConnection(client, this.#target, this.#conditions);
    this.#connections.add(connection);
    void connection.whenClosed.then(() => this.#connections.delete(connection));
  }

  #applyConditions(): void {
    for (const connection of this.#connections) connection.applyConditions();
  }
}

function directions(only?: Direction): readonly Direction[] {
  return only ? [only] : ["requests", "replies"];
}
