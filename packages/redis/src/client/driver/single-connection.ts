import type { ScriptCall } from "./script.js";

/** One connection of a client library. It connects once and cannot be reused after it closes. */
export interface SingleConnection {
  /** True if a command can be sent. */
  readonly isReady: boolean;
  /** Resolves when commands can be sent. Rejects with the cause of the failure. */
  connect(): Promise<unknown>;
  /** Closes the connection, even while it is still connecting. */
  end(): void;
  send(command: string, args: readonly (string | number)[]): Promise<unknown>;
  run(call: ScriptCall, withSource: boolean): Promise<unknown>;
  subscribe(channel: string, sharded: boolean): Promise<unknown>;
  unsubscribe(channel: string, sharded: boolean): Promise<unknown>;
}

/** Receives the events of a connection. Its methods must not throw. */
export interface ConnectionEvents {
  message(text: string, channel: string): void;
  failed(error: unknown): void;
  ended(): void;
  /** The server is no longer the primary, or the sentinels are replacing it. */
  demoted(): void;
}

/** Creates a connection that is not open yet. */
export type OpenConnection = (events: ConnectionEvents) => Promise<SingleConnection>;
