import type { LockConfigError } from "@dlock/core";
import type { DriverConnection } from "./driver-connection.js";
import { DriverModules, type ReadSecret } from "@dlock/core/adapter";

/** Finds the database drivers for this package. The entry points register bundled drivers and search paths here. */
export const driverModules: DriverModules = new DriverModules();

/** Describes the URLs of one database family. */
export interface UrlRules {
  /** The URL schemes, without the colon. */
  readonly schemes: readonly string[];
  /**
   * The query parameters that configure the connection. Any other parameter is a dlock option, a typo, or a driver
   * setting that is only available through the application's own knex instance.
   */
  readonly parameters: readonly string[];
  /** Parameters that dlock ignores on this family only. */
  readonly ignored?: readonly string[];
  /**
   * Rewrites other tools' query parameters, in place, to the form that dlock reads. Throws `LockConfigError` if they
   * contradict each other.
   */
  readonly normalize: (query: Record<string, string>, hostname: string) => void;
}

/** A server's URL, with the TLS options and credentials that were configured separately. */
export interface ServerConfig {
  readonly url: string;
  /** Validated `node:tls` options. The type is `object` because users may not have `@types/node` installed. */
  readonly tls?: object | undefined;
  /** Fetches the current password. By default, the password in the URL is used. */
  readonly password?: ReadSecret | undefined;
}

/** The `lookup` option of `net.connect`. Its types are loose because users may not have `@types/node` installed. */
export type LookUp = (host: string, options: object, callback: (...answer: readonly unknown[]) => void) => void;

/** Lets the owner of a connection take part in what its socket does. */
export interface SocketHooks {
  /** Resolves the host name, unless the application supplies the socket. */
  readonly lookUp?: LookUp | undefined;
  /** Called whenever the server has sent something. */
  readonly onReceive?: (() => void) | undefined;
}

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
  open(module: unknown, settings: object, checksHost: boolean, name?: string, hooks?: SocketHooks): DriverConnection;
  /**
   * Converts a login failure that retrying cannot fix into a `LockConfigError`, and returns `undefined` for any other
   * failure. `server` identifies the server in the message.
   */
  toLoginError(error: Error, server: string): LockConfigError | undefined;
}
