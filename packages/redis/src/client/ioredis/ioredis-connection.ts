import type { Redis, RedisOptions as DriverOptions } from "ioredis";
import { currentTls } from "@dlock/core/tls";
import type { ConnectionEvents, OpenConnection, SingleConnection } from "../driver/single-connection.js";
import { codeOf, isErrorReply, isNotLetIn, isReadOnly, letsNobodyIn } from "../errors/error-reply.js";
import type { ScriptCall } from "../driver/script.js";
import { guardedConnector } from "../sockets/guarded-connector.js";
import type { SocketWatch } from "../sockets/guarded-socket.js";
import { safeOptions } from "./driver-options.js";
import { scriptCommand } from "./script-command.js";

/** The options of the driver that are used here. `undefined` stands for the default of the driver, which its types do not know. */
export type ClientOptions = { readonly [Name in keyof DriverOptions]?: DriverOptions[Name] | undefined };

/** Returns the way to connections with these options, which are asked for anew each time: credentials and certificates change. */
export function ioredisOpener(
  newClient: (options: object) => Redis,
  options: () => ClientOptions | Promise<ClientOptions>,
  { hungUp }: Pick<SocketWatch, "hungUp">,
): OpenConnection {
  return async (events) => {
    const { tls, ...current } = await options();
    // Left out, `tls` would be that of the client which is the model.
    const like = { ...current, tls: typeof tls === "object" ? await currentTls(tls) : tls };
    return new IoredisConnection(newClient, like, events, hungUp);
  };
}

/** One connection to one server by ioredis. */
class IoredisConnection implements SingleConnection {
  readonly #client: Redis;
  /** Why the connection failed: the driver itself only says that it is closed. */
  #reason: unknown;

  constructor(
    newClient: (options: object) => Redis,
    options: ClientOptions,
    events: ConnectionEvents,
    hungUp: SocketWatch["hungUp"],
  ) {
    const failed = (error: unknown): void => {
      // A server that refuses a connection may also reset it.
      if (this.#reason === undefined || /^(?:ECONNRESET|EPIPE)$/.test(codeOf(this.#reason))) this.#reason = error;
      events.failed(error);
    };
    this.#client = newClient({
      ...options,
      ...safeOptions,
      Connector: guardedConnector({ hungUp, failed }, options.Connector),
      // Called with each error reply. What it returns is about a client that would connect again.
      reconnectOnError(error: Error) {
        if (isReadOnly(error)) events.demoted();
        return false;
      },
    });
    this.#client.on("error", failed);
    this.#client.on("end", () => events.ended());
    for (const kind of ["message", "smessage"]) {
      this.#client.on(kind, (channel: string, text: string) => events.message(text, channel));
    }
  }

  /** The driver says "ready" until the socket has closed, and refuses commands before that, when the server has ended the connection. */
  get isReady(): boolean {
    return this.#client.status === "ready" && this.#client.stream.writable;
  }

  async connect(): Promise<void> {
    const { username, password, disableClientInfo = true } = this.#client.options;
    try {
      await this.#client.connect();
      // Early versions say so before the server has taken the password. Until they end the connection, it answers as to a user without one.
      // Without the client info, which they never send, the driver waits for no answer at all: a proxy accepts connections for a server that is away.
      if (username || password || disableClientInfo) await this.#ping();
    } catch (error) {
      throw this.#reason ?? error;
    }
    if (isNotLetIn(this.#reason)) throw this.#reason;
  }

  /** For a connection that has ended already, the driver would keep the process alive for two seconds. */
  end(): void {
    if (this.#client.status !== "end") this.#client.disconnect();
  }

  send(command: string, args: readonly (string | number)[]): Promise<unknown> {
    return this.#explained(this.#client.call(command, ...args));
  }

  run(call: ScriptCall, inFull: boolean): Promise<unknown> {
    const { script, keys, argv } = call;
    return inFull
      ? this.#client.eval(script.lua, keys.length, ...keys, ...argv)
      : (this.#client.sendCommand(scriptCommand(call)) as Promise<unknown>);
  }

  subscribe(channel: string, sharded: boolean): Promise<unknown> {
    return this.#explained(sharded ? this.#client.ssubscribe(channel) : this.#client.subscribe(channel));
  }

  unsubscribe(channel: string, sharded: boolean): Promise<unknown> {
    return this.#explained(sharded ? this.#client.sunsubscribe(channel) : this.#client.unsubscribe(channel));
  }

  /** Resolves when the server has answered, also with an error: a user may lack the right. Rejects if it lets nobody in. */
  async #ping(): Promise<void> {
    await this.send("ping", []).catch((error: unknown) => {
      if (!isErrorReply(error) || letsNobodyIn(error)) throw error;
    });
  }

  /** The driver itself only says that the connection is closed. */
  async #explained(answer: Promise<unknown>): Promise<unknown> {
    try {
      return await answer;
    } catch (error) {
      throw isErrorReply(error) ? error : (this.#reason ?? error);
    }
  }
}
