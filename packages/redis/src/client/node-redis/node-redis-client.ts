import type { Socket } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { tcpKeepAliveDelay } from "@dlock/core/adapter";
import { tlsOptionsFor } from "@dlock/core/tls";
import { silenceTimeout } from "../sockets/silence-timer.js";
import { type OwnCredentials, ownCredentials } from "./credentials-subscription.js";
import { withTcpSocket } from "./tcp-socket.js";

/** The options of a client of node-redis that are used here. */
export interface ClientOptions {
  readonly socket?: SocketOptions | undefined;
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  readonly database?: number | undefined;
  readonly keyPrefix?: string | undefined;
  readonly name?: string | undefined;
  /** Name of the connection. The driver does not know this option, and would end the connection of a user who may not name it. */
  readonly connectionName?: string | undefined;
  readonly readonly?: boolean | undefined;
  readonly credentialsProvider?: OwnCredentials | undefined;
}

interface SocketOptions extends ConnectionOptions {
  readonly tls?: boolean | undefined;
  /** See `withTcpSocket`. */
  readonly socket?: Socket | undefined;
}

/** The members of a client of node-redis for one server that are used here. */
export interface NodeRedisClient {
  readonly isReady: boolean;
  readonly options?: ClientOptions | undefined;
  duplicate(overrides: object): NodeRedisClient;
  connect(): Promise<unknown>;
  destroy(): void;
  unref(): void;
  sendCommand(command: readonly string[]): Promise<unknown>;
  subscribe(channel: string, listener: (message: string) => void): Promise<void>;
  sSubscribe(channel: string, listener: (message: string) => void): Promise<void>;
  unsubscribe(channel: string): Promise<void>;
  sUnsubscribe(channel: string): Promise<void>;
  on(event: "connect" | "error" | "end", listener: (error?: unknown) => void): unknown;
  /** Only version 6 has it. */
  _getQueue?(): { readonly decoder: { write(received: Buffer): unknown } };
}

/**
 * Returns the options for a connection of our own like one with these options. The defaults of the driver keep commands, and send them after a
 * reconnect. With these, a client has one connection in its life, and a command ends with it.
 */
export function safeOptions(options: ClientOptions): object {
  const { socket = {} } = options;
  return {
    ...options,
    credentialsProvider: ownCredentials(options.credentialsProvider),
    // Its parts are in the other options.
    url: undefined,
    name: undefined,
    connectionName: options.connectionName ?? options.name,
    socket: withTcpSocket({
      ...socket,
      ...(socket.tls ? tlsOptionsFor(socket.host, socket) : {}),
      reconnectStrategy: false,
      connectTimeout: silenceTimeout,
      socketTimeout: undefined,
      keepAlive: true,
      keepAliveInitialDelay: tcpKeepAliveDelay,
    }),
    database: 0,
    readonly: false,
    RESP: 2,
    disableOfflineQueue: true,
    commandsQueueMaxLength: undefined,
    // Without the type mapping and the time limit of the application.
    commandOptions: { timeout: undefined },
    clientSideCache: undefined,
    emitInvalidate: undefined,
    // They would move commands that were sent to another connection.
    maintNotifications: "disabled",
    pingInterval: undefined,
  };
}
