import type { BoundStatement, Reply } from "../database.js";

/** A connection of a driver, by what is used of it here. */
export interface DriverConnection {
  /** The number that the server gave to the session at the log-in. A pooler of PostgreSQL makes it up. */
  readonly backend: number | null;
  /** Host and port that it connects to; `undefined` for a Unix socket or a stream of a knex of the application. */
  readonly address: { readonly host: string; readonly port: number } | undefined;
  /** PostgreSQL: the address and port of this end of the connection; `undefined` for a Unix socket. */
  readonly localAddress?: string | undefined;
  /** true: the server has said something since it was connected to. */
  readonly heard: boolean;
  /** The driver's own connection object, for what a knex of the application does to its connections. */
  readonly raw: unknown;
  /** Resolves after the log-in. */
  connect(): Promise<void>;
  /**
   * Runs statements one after another, and none after one that fails; PostgreSQL gets them all in one round trip. Several statements must
   * bear to be rolled back and run again.
   */
  query(statements: readonly BoundStatement[]): Promise<readonly Reply[]>;
  /** Asks the server, on another connection, to end whatever this one does. Never rejects. */
  cancel(): Promise<void>;
  /** MySQL and MariaDB: `cancel` can end the session only by `terminate`, which is not known before the log-in. */
  cancelBy?(terminate: () => Promise<void>): void;
  /** PostgreSQL: to be called when no pooler stands between. Statements that come again are prepared by name from then on. */
  prepareByName?(): void;
  /** PostgreSQL: to be called when other clients share the session at the same time. Each call is one message from then on. */
  sendAsText?(): void;
  end(): Promise<void>;
  destroy(): void;
  /** Calls back once it has ended, for whatever reason. */
  onEnd(ended: (reason: unknown) => void): void;
  /** PostgreSQL: calls back with every notification that LISTEN brings. */
  onNotification?(listener: (channel: string, payload: string) => void): void;
}
