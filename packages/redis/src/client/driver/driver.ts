import type { ScriptCall } from "./script.js";
import type { SocketWatch } from "../sockets/guarded-socket.js";
import type { DriverName } from "./driver-name.js";
import type { ServerName } from "./server-name.js";
import type { ConnectionEvents } from "./single-connection.js";

/**
 * A connection to one server, by some client library. It sends each command at once or rejects it, and never sends one again. It rejects with the
 * error reply of the server (see `isErrorReply`), or with another error if nobody knows what became of the command.
 */
export interface ServerConnection {
  /** `host:port` */
  readonly address: string;
  readonly connected: boolean;
  /** Resolves when commands can be sent. */
  connect(): Promise<void>;
  send(command: string, ...args: readonly (string | number)[]): Promise<unknown>;
  /** Runs a script. `inFull`: with its text, so that the server learns it; otherwise by its digest. */
  run(call: ScriptCall, inFull: boolean): Promise<unknown>;
  /** Returns another connection to the same server, which is not open yet. */
  subscriber(listener: ConnectionListener): Subscriber;
}

/** Hears what happens to a connection. */
export type ConnectionListener = Partial<Omit<ConnectionEvents, "ended">>;

/** A connection that receives the messages of channels. After it has ended, it can connect again. */
export interface Subscriber {
  readonly connected: boolean;
  connect(): Promise<void>;
  /** Resolves when the present connection or the next one ends. */
  ended(): Promise<void>;
  /** `sharded`: by SSUBSCRIBE, which gets only the messages of the shard. One connection uses one of both forms. */
  subscribe(channel: string, sharded?: boolean): Promise<unknown>;
  unsubscribe(channel: string, sharded: boolean): Promise<unknown>;
  /** Makes a server that does not answer any more end the connection. */
  ping(): Promise<unknown>;
  /** Ends the connection. */
  end(): void;
}

/** The connections for commands to one deployment: a server, the primary behind Sentinel, or all nodes of a cluster. */
export interface DriverClient extends Pick<ServerConnection, "connect" | "run"> {
  readonly isCluster: boolean;
  readonly connected: boolean;
  /** Changes when the client learns that a slot has another primary. Empty without a cluster. */
  readonly slotOwners: string;
  /** Ends the connections. Resolves when `connect` may be called again. */
  disconnect(): Promise<void>;
  /** Ends the connections for good. */
  close(): void;
  /** Returns the server that has the hash slot at present. */
  serverOf(slot: number): ServerName;
  /** Returns one connection to each primary. */
  primaries(): readonly ServerConnection[];
  /** Asks the cluster again which node has which slots. */
  refresh(): void;
}

/** Is told about the connections of a deployment. Its methods must not throw. */
export interface DriverWatch extends SocketWatch {
  /** A node of a cluster failed. */
  nodeFailed(error: unknown, server: ServerName): void;
  /** The cluster has a node that was not known before. */
  nodeFound(node: ServerConnection): void;
  /** The servers may be others than before. */
  serversChanged(): void;
}

/** Makes connections to one deployment. */
export interface ConnectionSource {
  /** The client library that makes them. */
  readonly driver: DriverName;
  /** Prefix that the lent client puts before every key. */
  readonly keyPrefix: string;
  /**
   * Number of the database of the locks. It is kept from the driver, which would only report that it could not select the database, and go on
   * in database 0.
   */
  readonly database: number;
  /** Names the place that the connections lead to: all sources of one place have the same address. */
  readonly address: string;
  /** Returns a client that is not connected yet. */
  open(watch: DriverWatch): DriverClient;
}
