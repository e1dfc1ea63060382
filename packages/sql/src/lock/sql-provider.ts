import { resolve } from "node:path";
import { LockConfigError } from "@dlock/core";
import {
  checkFields,
  checkOneOf,
  checkText,
  keepProcessAlive,
  mergeOptions,
  Notices,
  type Password,
  passwordFields,
  takePassword,
  warnOfStrayText,
} from "@dlock/core/adapter";
import type { KnexLike } from "../families/contract/knex-client.js";
import {
  resolveSettings,
  resolveSqliteSettings,
  type Settings,
  type SqlOptions,
  urlOptionNames,
} from "../config/options.js";
import type { SqlProvider, VersionProvider } from "./strategy/sql-provider.js";
import { TableLocation } from "../client/database/table-location.js";
import { Connector } from "../client/connector.js";
import { serverFamilyOf } from "../client/families.js";
import { identifyLibrary } from "../client/other-libraries.js";
import { type Mysql2Pool, type PgPool, mockHint, poolSource } from "../client/pool-source.js";
import { knexSource, type ServerSource, urlSource } from "../client/server-source.js";
import { type Driver, drivers, loadDriver } from "../families/sqlite/driver.js";
import { fileSource, type FileSource, knexFileSource } from "../families/sqlite/file-source.js";
import { openFile } from "./version/file-strategy.js";
import { diagnoseServer } from "./diagnose-server.js";
import { openAdvisory, openForUpdate } from "./connection-locks/connection-provider.js";
import { openNumeric } from "./connection-locks/numeric-provider.js";
import { openVersion } from "./version/version-strategy.js";
import { checkTlsOption } from "../config/tls-option.js";
import { parseUrl } from "../config/url.js";

/** An SQLite file for dlock to open. It is created if it does not exist. */
export interface SqliteFile {
  /**
   * The path, absolute or relative to the working directory. `:memory:` is rejected, because other processes could not
   * see its locks.
   */
  readonly filename: string;
  /** The SQLite driver. Default: the first installed driver package that works, or else `node:sqlite`. */
  readonly driver?: Driver | undefined;
}

/** A database server for dlock to connect to. */
export interface SqlServer extends Password {
  /**
   * A `postgres:`, `postgresql:`, `mysql:` or `mariadb:` URL that includes the database. The only dlock option allowed
   * in its query string is `schema`, as in Prisma's URLs.
   */
  readonly url: string;
  /**
   * Options for `node:tls`, such as `ca`, `cert`, `key`, `rejectUnauthorized` and `servername`. They cannot be combined
   * with `ssl…` parameters in the URL.
   */
  readonly tls?: object | undefined;
}

/**
 * The database for `sqlProvider`. From a pool or a knex instance, dlock only copies the settings. It opens its own
 * connections and never closes yours.
 */
export type SqlSource = KnexLike | PgPool | Mysql2Pool | SqlServer | SqliteFile;

/** A server provider, with the internals that `lockInTransaction` needs to exclude that provider's holders. */
export interface ServerProvider {
  readonly provider: SqlProvider;
  readonly settings: Settings;
  readonly source: ServerSource;
  readonly location: TableLocation;
}

const strategies = { version: openVersion, "for-update": openForUpdate, advisory: openAdvisory };
const serverProviders = new WeakMap<object, ServerProvider>();

/**
 * Creates a provider that keeps locks in an SQL database. Pass a `pg` or `mysql2` pool, a knex instance, `{ url }` for
 * a server or `{ filename }` for SQLite. Throws `LockConfigError` if the options are invalid.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { sqlProvider } from "@dlock/sql";
 *
 * const provider = sqlProvider({ url: "postgres://app@localhost/shop" }, { table: "shop_locks" });
 * const shopLocks = await createLocks(provider);
 * ```
 */
export function sqlProvider(
  where: SqlSource,
  options?: SqlOptions & { readonly strategy?: "version" | undefined },
): VersionProvider;
/** Creates a provider for any strategy. Only the `version` strategy supports `forceRelease`. */
export function sqlProvider(where: SqlSource, options?: SqlOptions): SqlProvider;
export function sqlProvider(where: SqlSource, options: SqlOptions = {}): SqlProvider {
  const provider = openSource(where, options);
  const { url, filename } = where as Partial<SqlServer & SqliteFile>;
  const notices = new Notices();
  warnOfStrayText({ url, filename, ...options }, { emit: options.emit ?? notices.emit });
  return notices.attachTo(provider, [provider]);
}

function openSource(where: SqlSource, options: SqlOptions): SqlProvider {
  const pool = poolSource(where);
  if (pool !== undefined) return openServer(pool, options);
  refuseOtherLibrary(where);
  if (isKnex(where)) {
    const driverName = (where.client as { readonly driverName?: unknown } | undefined)?.driverName;
    if (serverFamilyOf(driverName) !== undefined) return openServer(knexSource(where), options);
    return openFile(knexFileSource(where), options);
  }
  if (typeof where === "object" && where !== null && "url" in where) {
    checkFields("where", where, ["url", "tls", ...passwordFields]);
    const { url, password } = takePassword(checkText("url", where.url, undefined, Number.POSITIVE_INFINITY), where);
    const parsed = parseUrl(url);
    if ("filename" in parsed) {
      throw new LockConfigError("url", where.url, "the URL of a server. For an SQLite file, pass { filename }");
    }
    // Prisma's URLs contain `schema`, so allow it. It means the same as in a URL for `createLocks`.
    const [unsupportedOption] = Object.keys(parsed.query).filter((name) => name !== "schema");
    if (unsupportedOption !== undefined) {
      const accepted = "a URL without dlock options. Pass them in the second argument: sqlProvider({ url }, { table })";
      throw new LockConfigError("url", unsupportedOption, accepted);
    }
    checkFields("options", options, [...urlOptionNames, "emit"]);
    const source = urlSource({ url: parsed.url, tls: checkTlsOption(parsed.url, where.tls), password });
    return openServer(source, mergeOptions(parsed.query, options));
  }
  checkFile(where);
  return sqliteProvider("filename", where, options);
}

/** Creates the provider for an SQLite file. `field` is the option that errors blame for a bad path. */
export function sqliteProvider(field: string, file: SqliteFile, options: SqlOptions): SqlProvider {
  // Report an invalid option before a missing driver.
  resolveSqliteSettings(options, () => {});
  return openFile(sourceOfFile(field, file), options);
}

export function openServer(source: ServerSource, options: SqlOptions): SqlProvider {
  const notices = new Notices();
  const settings = resolveSettings(options, notices.emit);
  if (options.keys !== undefined && source.family.name !== "postgres") {
    throw new LockConfigError("keys", options.keys, "no value: only PostgreSQL identifies advisory locks by number");
  }
  if (options.waiting !== undefined && source.family.name !== "postgres") {
    throw new LockConfigError("waiting", options.waiting, "no value: the option needs PostgreSQL");
  }
  const location = new TableLocation(source, settings);
  const connector = new Connector(source, settings.emit, settings.strategy, location);
  const parts = { ...settings, connector, location };
  const diagnose = () => keepProcessAlive(diagnoseServer(parts));
  const open = settings.keys === "numeric" ? openNumeric : strategies[settings.strategy];
  const lastReplyAt = () => connector.lastReplyAt;
  const provider = Object.assign(notices.attachTo(open(parts)), { diagnose, lastReplyAt });
  serverProviders.set(provider, { provider, settings, source, location });
  return provider;
}

/** Looks up the internals of a provider that the user passed in, if it is a server provider. */
export function serverProviderOf(provider: unknown): ServerProvider | undefined {
  return serverProviders.get(Object(provider) as object);
}

/** Checks that `where` describes a file. For common mistakes, the `LockConfigError` shows the correct call. */
function checkFile(where: unknown): asserts where is SqliteFile {
  const fields = Object(where) as object;
  if ("knex" in fields) throw new LockConfigError("where", "{ knex }", "the knex itself: sqlProvider(knex, options)");
  if ("pool" in fields) throw new LockConfigError("where", "{ pool }", "the pool itself: sqlProvider(pool, options)");
  if (typeof where === "string") {
    throw new LockConfigError("where", where, "the URL in an object, sqlProvider({ url }), or createLocks(url)");
  }
  const hasMethods = Object.values(fields).some((value) => typeof value === "function");
  const isClient = hasMethods && !("filename" in fields);
  if (typeof where === "object" && !isClient && Object.getPrototypeOf(fields) === Object.prototype) {
    return checkFields("where", where, ["filename", "driver"]);
  }
  const accepted = "a pool of pg or mysql2, a knex, { url } or { filename }";
  const detail = "query" in fields ? ": not a single connection" : "";
  throw new LockConfigError("where", where, `${accepted}${detail}. ${mockHint}`);
}

function refuseOtherLibrary(where: unknown): void {
  const library = identifyLibrary(where);
  if (library === undefined) return;
  const accepted = "{ url } with the URL of the same database, or a pool of pg or mysql2";
  const message = `sqlProvider does not support ${library}. Pass ${accepted}.`;
  throw new LockConfigError({ field: "where", value: library, accepted, message });
}

function isKnex(where: unknown): where is KnexLike {
  return typeof where === "function" || (typeof where === "object" && where !== null && "client" in where);
}

function sourceOfFile(field: string, { filename, driver }: SqliteFile): FileSource {
  // A NUL character in the path can make a driver crash the process.
  if (typeof filename === "string" && filename.includes("\0")) {
    throw new LockConfigError(field, filename, "a path without NUL");
  }
  if (checkText(field, filename, undefined, Number.POSITIVE_INFINITY) === ":memory:") {
    throw new LockConfigError(field, filename, "a file: other processes cannot see an in-memory database");
  }
  const checkedDriver: Driver | undefined = driver === undefined ? undefined : checkOneOf("driver", driver, drivers);
  return fileSource(field, resolve(filename), loadDriver(checkedDriver));
}
