import { notConnectedError } from "../errors/lock-error.js";
import type { ScriptCall } from "./script.js";
import type { ConnectionListener, ServerConnection, Subscriber } from "./driver.js";
import { selectDatabase } from "./select-database.js";
import type { OpenConnection, SingleConnection } from "./single-connection.js";

/**
 * A reconnectable connection to one server. Each `connect` creates a new driver connection, because a closed one is
 * never reused.
 */
export class Connection implements ServerConnection, Subscriber {
  readonly address: string;
  readonly #open: OpenConnection;
  readonly #listener: ConnectionListener;
  readonly #database: number;
  #current: SingleConnection | undefined;
  #connecting: Promise<void> | undefined;
  /** Incremented by `end`, so that events of an earlier driver connection can be ignored. */
  #generation = 0;
  #endListeners: (() => void)[] = [];

  /**
   * `database` is only for cluster nodes. It is selected as part of `connect`, before any other command can be sent.
   */
  constructor(address: string, open: OpenConnection, listener: ConnectionListener = {}, database = 0) {
    this.#listener = listener;
    this.address = address;
    this.#open = open;
    this.#database = database;
  }

  get connected(): boolean {
    return this.#connecting === undefined && this.#current !== undefined && this.#current.isReady;
  }

  async connect(): Promise<void> {
    if (this.connected) return;
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = undefined;
    });
    await this.#connecting;
  }

  send(command: string, ...args: readonly (string | number)[]): Promise<unknown> {
    const current = this.#current;
    return current?.isReady ? current.send(command, args) : Promise.reject(notConnectedError());
  }

  run(call: ScriptCall, withSource: boolean): Promise<unknown> {
    const current = this.#current;
    return current?.isReady ? current.run(call, withSource) : Promise.reject(notConnectedError());
  }

  subscriber(listener: ConnectionListener): Subscriber {
    return new Connection(this.address, this.#open, listener);
  }

  ended(): Promise<void> {
    return new Promise((resolve) => this.#endListeners.push(resolve));
  }

  subscribe(channel: string, sharded = false): Promise<unknown> {
    const current = this.#current;
    return current?.isReady ? current.subscribe(channel, sharded) : Promise.reject(notConnectedError());
  }

  unsubscribe(channel: string, sharded: boolean): Promise<unknown> {
    const current = this.#current;
    return current?.isReady ? current.unsubscribe(channel, sharded) : Promise.reject(notConnectedError());
  }

  ping(): Promise<unknown> {
    // ioredis 5.4 only accepts the lowercase name on a subscribed connection.
    return this.send("ping");
  }

  end(): void {
    const current = this.#current;
    this.#current = undefined;
    this.#generation += 1;
    if (current === undefined) return;
    current.end();
    const listeners = this.#endListeners;
    this.#endListeners = [];
    for (const ended of listeners) ended();
  }

  async #connect(): Promise<void> {
    this.end();
    const generation = this.#generation;
    const isCurrent = () => this.#generation === generation;
    let isOpen = false;
    let hasEnded = false;
    const connection = await this.#open({
      message: (text, channel) => this.#listener.message?.(text, channel),
      failed: (error) => {
        // The driver also reports an error when we close the connection, which would hide the real cause.
        if (isCurrent()) this.#listener.failed?.(error);
      },
      ended: () => {
        hasEnded = true;
        // While the connection is still opening, `connect` rejects with the cause and cleans up.
        if (isCurrent() && isOpen) this.end();
      },
      demoted: () => {
        if (!isCurrent()) return;
        this.#listener.demoted?.();
        this.end();
      },
    });
    try {
      if (isCurrent()) {
        this.#current = connection;
        await connection.connect();
        const select = (command: string, database: number) => connection.send(command, [database]);
        if (this.#database !== 0) await selectDatabase(select, this.#database, true);
      }
      if (!isCurrent() || hasEnded) throw new Error("the connection was closed");
      isOpen = true;
    } catch (error) {
      if (isCurrent()) this.end();
      throw error;
    }
  }
}
