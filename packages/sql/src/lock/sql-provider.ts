import { resolve } from "node:path";
import { LockConfigError } from "@dlock/core";
import {
  checkFields,
  checkOneOf,
  checkText,
  keepProcessAlive,
  mergeOptions,
  type Password,
  passwordFields,
  takePassword,
} from "@dlock/core/adapter";
import type { KnexLike } from "../families/contract/knex-client.js";
import { optionFields, type Settings, settingsOf, type SqlOptions } from "../config/options.js";
import type { SqlProvider, VersionProvider } from "./strategy/sql-provider.js";
import { TableLocation } from "../client/database/table-location.js";
import { Connector } from "../client/connector.js";
import { serverFamilyOf } from "../client/families.js";
import { type Mysql2Pool, type PgPool, poolSource } from "../client/pool-source.js";
import { knexSource, type ServerSource, urlSource } from "../client/server-source.js";
import { type Driver, drivers, loadDriver } from "../families/sqlite/driver.js";
import { fileSource, type FileSource, knexFileSource } from "../families/sqlite/file-source.js";
import { sqliteSettingsOf } from "../config/sqlite-options.js";
import { openFile } from "./version/file-strategy.js";
import { diagnoseServer } from "./diagnose-server.js";
import { openAdvisory, openForUpdate } from "./connection-locks/connection-provider.js";
import { openVersion } from "./version/version-strategy.js";
import { tlsBeside } from "../config/tls-option.js";
import { parseUrl } from "../config/url.js";

/** A database file for dlock to open, created when it is missing. A relative path starts at the working directory. */
export interface SqliteFile {
  /** The path; `:memory:` is refused, since nobody else would see locks in memory. */
  readonly filename: string;
  /** What opens the file. Default: the first package that is installed and works, else `node:sqlite`, which Node has from 22.13 on. */
  readonly driver?: Driver | undefined;
}

/** A server for dlock to connect to. */
export interface SqlServer extends Password {
  /** `postgres:`, `postgresql:`, `mysql:` or `mariadb:`, with a database. Of dlock's options it may have only `schema`, as Prisma's URLs do. */
  readonly url: string;
  /**
   * Options of `node:tls` for a connection with TLS: `ca`, `cert`, `key`, `rejectUnauthorized`, `servername` … Not together with `ssl…` in
   * the URL.
   */
  readonly tls?: object | undefined;
}

/** A database for `sqlProvider`. A pool or a knex is only read: locks have connections of their own, and dlock closes only those. */
export type SqlSource = KnexLike | PgPool | Mysql2Pool | SqlServer | SqliteFile;

/** A provider on a server, and what a transaction needs to take a lock that excludes its holders. */
export interface ServerProvider {
  readonly provider: SqlProvider;
  readonly settings: Settings;
  readonly source: ServerSource;
  readonly location: TableLocation;
}

const strategies = { version: openVersion, "for-update": openForUpdate, advisory: openAdvisory };
const opened = new WeakMap<object, ServerProvider>();

/**
 * Returns a provider of locks in a database: that of a pool of `pg` or `mysql2` or of a knex, a server, or a file. Throws `LockConfigError`
 * for options that cannot work.
 */
export function sqlProvider(
  where: SqlSource,
  options?: SqlOptions & { readonly strategy?: "version" | undefined },
): VersionProvider;
export function sqlProvider(where: SqlSource, options?: SqlOptions): SqlProvider;
export function sqlProvider(where: SqlSource, options: SqlOptions = {}): SqlProvider {
  const pool = poolSource(where);
  if (pool !== undefined) return openServer(pool, options);
  if (isKnex(where)) {
    const driverName = (where.client as { readonly driverName?: unknown } | undefined)?.driverName;
    if (serverFamilyOf(driverName) !== undefined) return openServer(knexSource(where), options);
    return openFile(knexFileSource(where), options);
  }
  if (typeof where === "object" && where !== null && "url" in where) {
    checkFields("where", where, ["url", "tls", ...passwordFields]);
    const { url, password } = takePassword(checkText("url", where.url, undefined, Number.POSITIVE_INFINITY), where);
    const named = parseUrl(url);
    if ("filename" in named) throw new LockConfigError("url", where.url, "a server; { filename } names a file");
    // Prisma's URLs have a schema. It means the same here as for `createLocks`.
    const [other] = Object.keys(named.query).filter((name) => name !== "schema");
    if (other !== undefined) {
      const accepted = "options not in its query, but in the second argument: sqlProvider({ url }, { table })";
      throw new LockConfigError("url", other, accepted);
    }
    checkFields("options", options, [...optionFields, "emit"]);
    const source = urlSource({ url: named.url, tls: tlsBeside(named.url, where.tls), password });
    return openServer(source, mergeOptions(named.query, options));
  }
  checkFile(where);
  return sqliteProvider("filename", where, options);
}

/** Returns the provider for a file. `field` is the option that named it, for errors. */
export function sqliteProvider(field: string, file: SqliteFile, options: SqlOptions): SqlProvider {
  sqliteSettingsOf(options);
  return openFile(sourceOfFile(field, file), options);
}

/** Returns the provider for a server. */
export function openServer(source: ServerSource, options: SqlOptions): SqlProvider {
  const settings = settingsOf(options);
  const location = new TableLocation(source, settings);
  const connector = new Connector(source, settings.emit, settings.strategy);
  const parts = { ...settings, connector, location };
  const diagnose = () => keepProcessAlive(diagnoseServer(parts));
  const provider = Object.assign(strategies[settings.strategy](parts), { diagnose });
  opened.set(provider, { provider, settings, source, location });
  return provider;
}

/** Returns the parts of a provider that a user has handed in. Throws `LockConfigError` for anything else. */
export function partsOf(locks: unknown): ServerProvider {
  const parts = opened.get(Object(locks) as object);
  if (parts !== undefined) return parts;
  const accepted =
    "the provider that sqlProvider() returned for a server; for an SQLite file, the option table instead";
  throw new LockConfigError("locks", locks, accepted);
}

/** Throws `LockConfigError` that says what to write, unless `where` names a file. */
function checkFile(where: unknown): asserts where is SqliteFile {
  const named = Object(where) as object;
  if ("knex" in named) throw new LockConfigError("where", "{ knex }", "the knex itself: sqlProvider(knex, options)");
  if ("pool" in named) throw new LockConfigError("where", "{ pool }", "the pool itself: sqlProvider(pool, options)");
  if (typeof where === "string") {
    throw new LockConfigError("where", where, "the URL in an object, sqlProvider({ url }), or createLocks(url)");
  }
  if (typeof where === "object" && Object.getPrototypeOf(named) === Object.prototype) {
    return checkFields("where", where, ["filename", "driver"]);
  }
  const accepted = "a pool of pg or mysql2, a knex, { url } or { filename }";
  throw new LockConfigError("where", where, "query" in named ? `${accepted}: not a single connection` : accepted);
}

function isKnex(where: unknown): where is KnexLike {
  return typeof where === "function" || (typeof where === "object" && where !== null && "client" in where);
}

function sourceOfFile(field: string, { filename, driver }: SqliteFile): FileSource {
  // A driver may end the process over it.
  if (typeof filename === "string" && filename.includes("\0")) {
    throw new LockConfigError(field, filename, "a path without NUL");
  }
  if (checkText(field, filename, undefined, Number.POSITIVE_INFINITY) === ":memory:") {
    throw new LockConfigError(field, filename, "a file: nobody else would see locks in memory");
  }
  const wanted: Driver | undefined = driver === undefined ? undefined : checkOneOf("driver", driver, drivers);
  return fileSource(field, resolve(filename), loadDriver(wanted));
}
