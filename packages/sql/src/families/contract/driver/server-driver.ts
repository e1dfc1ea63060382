import type { LockConfigError } from "@dlock/core";
import type { DriverConnection } from "./driver-connection.js";
import type { NamedServer } from "./named-server.js";

/** Connects to a family of servers, with the driver that an application installs. */
export interface ServerDriver {
  /** The package of the driver, which is also what knex calls it. */
  readonly name: "pg" | "mysql2";
  /** Checks the URL, and returns a function that resolves with the driver's settings for the next connection. */
  settingsOf(server: NamedServer): () => Promise<object>;
  /** The driver's settings for a URL that a knex of the application was given as text. */
  settingsOfText(url: string): object;
  /** Makes a connection that is not connected yet. `checksHost`: as a `ServerSource` has it. `name`: PostgreSQL: that of the session. */
  open(module: unknown, settings: object, checksHost: boolean, name?: string): DriverConnection;
  /**
   * The error for a refused log-in that people have to mend, since waiting does not help; `undefined` for any other failure. `server` names
   * the server in the message.
   */
  refusalOf(error: Error, server: string): LockConfigError | undefined;
}
