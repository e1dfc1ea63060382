import type { LockConfigError } from "@dlock/core";
import type { DriverConnection } from "./driver-connection.js";
import type { ServerConfig } from "./named-server.js";

/** Opens connections to one database family, using the driver package that the application installed. */
export interface ServerDriver {
  /** The driver's package name, which is also its client name in knex. */
  readonly name: "pg" | "mysql2";
  /** Validates the URL and returns a function that builds the driver settings for each new connection. */
  settingsOf(server: ServerConfig): () => Promise<object>;
  /** Returns the driver settings for a knex instance that was configured with a connection string. */
  settingsFromUrl(url: string): object;
  /**
   * Creates a connection without connecting it. `checksHost` is the MySQL default for verifying the host name in the
   * server's certificate. `name` is the PostgreSQL `application_name`.
   */
  open(module: unknown, settings: object, checksHost: boolean, name?: string): DriverConnection;
  /**
   * Converts a login failure that retrying cannot fix into a `LockConfigError`, and returns `undefined` for any other
   * failure. `server` identifies the server in the message.
   */
  toLoginError(error: Error, server: string): LockConfigError | undefined;
}
