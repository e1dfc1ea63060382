import { LockBackendError, LockConfigError } from "@dlock/core";
import { driverModules } from "../families/contract/driver/driver-modules.js";
import type { NamedServer } from "../families/contract/driver/named-server.js";
import { afterCreateOf, checkNoTransaction, type KnexClient, type KnexLike } from "../families/contract/knex-client.js";
import type { ServerFamily } from "../families/contract/server-family.js";
import { families, serverFamilyOf } from "./families.js";

/** A pool of the application, whose connections its transactions have. */
export interface TransactionPool {
  /** The same object for all its transactions. */
  readonly id: object;
  /** The largest number of its connections. */
  readonly size: number;
  /** Returns false if somebody would get a connection. */
  readonly isFull: () => boolean;
}

/** A server, and how to connect to it. */
export interface ServerSource {
  readonly family: ServerFamily;
  /** The server without a password, for errors. */
  readonly value: string;
  /** The user and the server, where they never change: connections to one address share the pauses between attempts. */
  readonly address?: string | undefined;
  /** The module of the driver. */
  readonly driver: unknown;
  /**
   * Resolves with the settings of the driver for the next connection. They may change from one to the next, as short-lived passwords do.
   */
  settings(): Promise<object>;
  /**
   * MySQL and MariaDB: over TLS the certificate has to be for the host, unless the settings say otherwise. false for a knex of the
   * application, whose driver does not check it.
   */
  readonly checksHost: boolean;
  /** Does to a connection what a knex or a pool of the application does when it opens one. Left out: it does nothing. */
  readonly prepare?: ((client: unknown) => unknown) | undefined;
  /** The pool that named the server, where it tells whether it is full. */
  readonly pool?: TransactionPool | undefined;
  /** PostgreSQL: the schemas that a knex of the application looks in. Only our table is looked for there, once: it is never set. */
  readonly searchPath?: readonly string[] | undefined;
}

/** Returns the server that a URL names. Throws `LockConfigError` when its driver is not installed, which is loaded here, and only here. */
export function urlSource(server: NamedServer): ServerSource {
  const { url } = server;
  const [scheme = ""] = /^[^:]*/.exec(url.toLowerCase()) ?? [];
  const family = Object.values(families).find(({ urls }) => urls.schemes.includes(scheme)) ?? families.mysql;
  const driver = load(family.driver.name);
  const settings = family.driver.settingsOf(server);
  const place = url.replace(/\?.*$/s, "");
  const value = place.replace(/\/\/.*@/s, "//…@");
  const address = place.replace(/(\/\/[^:@]*):.*@/s, "$1@");
  return { family, value, address, driver, settings, checksHost: true };
}

/**
 * Returns the server that a knex of the application connects to, with the driver of that knex. Its pool is not used, which may be full of
 * the application's queries. Throws `LockConfigError`.
 */
export function knexSource(knex: KnexLike): ServerSource {
  checkNoTransaction(knex);
  const client = knex.client as KnexClient;
  const family = serverFamilyOf(client.driverName);
  if (family === undefined) throw new LockConfigError("knex", client.driverName, 'a knex with client "pg" or "mysql2"');
  const { connection, searchPath } = client.config;
  if (typeof connection !== "function" && (typeof connection !== "object" || connection === null)) {
    throw new LockConfigError("knex", "no connection", "a knex that was told how to connect (connection)");
  }
  const settings = async () => {
    const given: unknown =
      typeof connection === "function"
        ? await (outageOf(connection) as () => Promise<unknown>)()
        : (client.connectionSettings ?? connection);
    if (typeof given === "string") return family.driver.settingsOfText(given);
    // knex hides the password from enumeration; the other one is meant for knex, and mysql2 would warn of it.
    const { password, expirationChecker: _, ...rest } = given as Readonly<Record<string, unknown>>;
    return { ...rest, ...(password === undefined ? {} : { password: outageOf(password) }) };
  };
  const path = searchPath ? namesIn([searchPath].flat()) : [];
  return {
    ...lentSource(family, connection),
    driver: client.driver,
    settings,
    prepare: afterCreateOf(client),
    searchPath: path.length > 0 ? path : undefined,
  };
}

/** Returns what is the same for every server that the `settings` of a knex or a pool of the application name. */
export function lentSource(family: ServerFamily, settings: object): Omit<ServerSource, "driver" | "settings"> {
  const { host, port, user, database } = settings as { readonly [field: string]: unknown };
  const address = host === undefined ? undefined : JSON.stringify([host, port, user, database]);
  return { family, address, value: "its connection", checksHost: false };
}

/**
 * Returns a value of the application's settings; a function that gives credentials, so that its failure counts as an outage, whatever it throws: the
 * next call may get them.
 */
export function outageOf(value: unknown): unknown {
  if (typeof value !== "function") return value;
  return async (...args: unknown[]) => {
    try {
      return (await value(...args)) as unknown;
    } catch (cause) {
      throw new LockBackendError(`no credentials: ${String(cause)}`, { cause, retryable: true, noEffect: true });
    }
  };
}

/** Returns the schemas as knex would quote them. */
function namesIn(path: readonly unknown[]): readonly string[] {
  return path.flatMap((part) => String(part).split(",")).map((name) => name.trim());
}

/** Loads a driver that is installed beside this package, else one of the application. Throws `LockConfigError` when there is none. */
export function load(name: string): unknown {
  const included = driverModules.included.get(name);
  if (included !== undefined) return included;
  let trouble: unknown;
  for (const require of driverModules.requires()) {
    try {
      return require(name) as unknown;
    } catch (error) {
      trouble ??= error;
    }
  }
  throw new LockConfigError("driver", name, `the driver to be installed: npm install ${name}`, undefined, trouble);
}
